// Lends loaded frameworks to machines, since loading one costs far more than a run. No two living machines have the
// same instance. It is put back as it was loaded before the next machine gets it.
import { machine } from './machine.mjs';
import { memoize } from './memoize.mjs';
import { Snapshot } from './pristine.mjs';
import * as replacements from './replacements.mjs';

/** A snapshot cannot reach closures. Those of these packages hold only weak maps, caches and optional imports. */
export const PACKAGES = ['@nestjs/common', '@nestjs/core', 'fast-safe-stringify', 'iterare', 'load-esm', 'path-to-regexp', 'rxjs'];

/** This keeps random digits in a closure, so a framework's calls go to the running machine's own instance. */
export const FORWARDED = 'uid';

/** One set of instances of modules. */
export class Registry {
  /** @type {Record<string, {exports: any}>} */
  commonJS = {};
  /** @type {Map<string, import('node:vm').Module>} */
  esModules = new Map();
}

/** @type {(replaced: string) => Instance[]} An instance suits only machines that replace the same modules. */
const idle = memoize(() => []);

/** Changes with each random number, timer, socket and listener of the process. */
const effects = () => `${machine.entropy.drawn} ${machine.lastId} ${machine.events.eventNames().length}`;

class Instance extends Registry {
  #snapshot = new Snapshot(() => [
    ...Object.values(this.commonJS).map((module) => module.exports),
    ...[...this.esModules.values()].filter((module) => module.status === 'evaluated').map((module) => module.namespace),
  ]);
  #home = idle(replacements.names());
  isLoading = false;
  /** It refers to something of its machine, so no other can have it. */
  isBound = false;

  /**
   * @template T
   * @param {() => T} load
   */
  loading(load) {
    if (this.isLoading) return load();
    const before = effects();
    this.isLoading = true;
    try {
      return this.isBound ? load() : this.#snapshot.including(load);
    } finally {
      this.isLoading = false;
      this.isBound ||= effects() !== before;
    }
  }

  giveBack() {
    if (this.isBound) return;
    this.#snapshot.restore();
    this.#home.push(this);
  }
}

/** @type {WeakMap<object, Instance>} */
const lent = new WeakMap();

/** That of the running machine. */
export function instance() {
  const found = lent.get(machine) ?? idle(replacements.names()).pop() ?? new Instance();
  lent.set(machine, found);
  return found;
}

/** Takes back the instance of a machine that has ended. */
export const release = () => lent.get(machine)?.giveBack();
