// Puts modules back as they were when they were loaded. It covers what can be reached from their exports through
// properties, maps and sets. Closures, private fields and native code are out of its reach.
import { createRequire, isBuiltin } from 'node:module';
import { types } from 'node:util';

const { cache } = createRequire(import.meta.url);

/** @param {any} owner */
const keysOf = (owner) => (typeof owner === 'function' ? Object.keys(owner) : Reflect.ownKeys(owner));

/** The properties of an object, or the entries of a map or a set, with a copy. */
class Part {
  /** @type {Map<any, PropertyDescriptor>} */
  saved = new Map();
  /** @type {any[]} Each key that is no accessor, followed by its value. This is quicker to compare. */
  flat = [];
  size = 0;

  /** @param {any} owner */
  constructor(owner) {
    this.owner = owner;
    this.isCollection = types.isMap(owner) || types.isSet(owner);
    this.save();
  }

  save() {
    const { owner } = this;
    this.saved = new Map();
    if (this.isCollection) for (const [key, value] of owner.entries()) this.saved.set(key, { value });
    else for (const key of keysOf(owner)) this.saved.set(key, Object.getOwnPropertyDescriptor(owner, key) ?? {});
    this.size = this.saved.size;
    this.flat = [];
    for (const [key, property] of this.saved) if ('value' in property) this.flat.push(key, property.value);
  }

  values() {
    return this.flat.filter((_, i) => i % 2 === 1);
  }

  changed() {
    const { owner, isCollection, flat } = this;
    if ((isCollection ? owner.size : keysOf(owner).length) !== this.size) return true;
    for (let i = 0; i < flat.length; i += 2) {
      const key = flat[i];
      const live = isCollection ? owner.has(key) && (owner.get ? owner.get(key) : key) : owner[key];
      if (!Object.is(live, flat[i + 1])) return true;
    }
    return false;
  }

  restore() {
    const { owner, saved } = this;
    if (this.isCollection) owner.clear();
    else for (const key of keysOf(owner)) if (!saved.has(key)) Reflect.deleteProperty(owner, key);
    for (const [key, property] of saved) {
      if (this.isCollection) (owner.set ?? owner.add).call(owner, key, property.value);
      else Reflect.defineProperty(owner, key, property);
    }
  }
}

export class Snapshot {
  /** @type {Part[]} */
  #parts = [];
  /** @type {Set<unknown>} Node's own objects, which a package may refer to, are here from the start. */
  #seen = new Set([globalThis, process, process.env, console, cache, Object.prototype]);
  #exports;

  /** @param {() => unknown[]} exports lists those of the modules that are loaded */
  constructor(exports) {
    this.#exports = exports;
  }

  changed() {
    return this.#parts.filter((part) => part.changed());
  }

  /** Accepts the present state of some parts, and of the modules that are new. */
  accept(/** @type {Part[]} */ changed) {
    changed.forEach((part) => part.save());
    const pending = [...this.#exports(), ...changed.flatMap((part) => part.values())];
    while (pending.length > 0) {
      const value = pending.pop();
      if (Object(value) !== value || this.#seen.has(value) || ArrayBuffer.isView(value) || types.isProxy(value)) continue;
      this.#seen.add(value);
      const part = new Part(value);
      if (typeof value === 'function') pending.push(value.prototype);
      const canChange = typeof value === 'function' ? value.prototype || part.size > 0 : !types.isModuleNamespaceObject(value);
      if (canChange) this.#parts.push(part);
      for (const inner of part.values()) pending.push(inner);
    }
  }

  /**
   * Makes what loading a module adds and changes part of the snapshot.
   * @template T
   * @param {() => T} load
   */
  including(load) {
    const untouched = this.#parts.filter((part) => !part.changed());
    try {
      return load();
    } finally {
      this.accept(untouched.filter((part) => part.changed()));
    }
  }

  restore() {
    this.changed().forEach((part) => part.restore());
  }
}

let modules = 0;
const shared = new Snapshot(() => {
  modules = Object.keys(cache).length;
  return Object.values(cache).map((module) => module?.exports);
});

/**
 * Loads a shared package.
 * @template T
 * @param {string} id
 * @param {() => T} load
 */
export const loading = (id, load) => (isBuiltin(id) ? load() : shared.including(load));

/** Puts the shared packages back, between two runs. */
export function restore() {
  // A package has loaded a part of itself late, and that would not repeat its changes.
  if (Object.keys(cache).length === modules) shared.restore();
  else shared.accept(shared.changed());
}
