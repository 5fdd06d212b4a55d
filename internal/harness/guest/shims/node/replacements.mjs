// The modules that a machine has replaced, and the inert values that fill them.
import { dirname, resolve } from 'node:path';
import { local } from './machine.mjs';

/** @typedef {{exports: any, isInert: boolean}} Replacement */

/** @type {() => Map<string, Replacement>} By keyOf. */
const replaced = local(() => new Map());

/** @type {Record<PropertyKey, unknown>} What JavaScript and compilers ask of any value. */
const PROTOCOLS = {
  __proto__: null,
  then: undefined,
  toJSON: undefined,
  __esModule: undefined,
  [Symbol.toPrimitive]: () => '',
  [Symbol.iterator]: () => [].values(),
};

const ASSIGNED = { writable: true, enumerable: true, configurable: true };

/**
 * Makes a value that has every property, can be called, constructed, extended and awaited, and is empty.
 * @returns {any}
 */
function inert() {
  /** @type {any} */
  const self = new Proxy(function () {}, {
    get(target, key) {
      if (Object.hasOwn(target, key) || typeof key === 'symbol' || key in PROTOCOLS) {
        return Reflect.get(target, key) ?? PROTOCOLS[key];
      }
      Reflect.set(target, key, inert());
      return Reflect.get(target, key);
    },
    // A subclass inherits this trap, and a function's name and length are read-only.
    set: (target, key, value, receiver) =>
      Reflect.defineProperty(receiver === self ? target : receiver, key, { ...ASSIGNED, value }) ||
      Reflect.set(target, key, value),
    apply: () => inert(),
    construct: (target, _, subclass) => (subclass === self ? inert() : Reflect.construct(target, [], subclass)),
  });
  return self;
}

export const isPath = (/** @type {string} */ specifier) => /^\.{0,2}(\/|$)/.test(specifier);

/**
 * Names a module in the same way for all importers, also if it is not installed.
 * @param {string} specifier
 * @param {string} parent
 */
function keyOf(specifier, parent) {
  if (!isPath(specifier)) return specifier.replace(/^node:/, '');
  return resolve(dirname(parent), specifier).replace(/(\/index)?(\.[cm]?js)?$/, '');
}

/**
 * @param {string} specifier
 * @param {string} parent
 * @param {unknown} exports
 */
export function add(specifier, parent, exports) {
  const key = keyOf(specifier, parent);
  const isInert = exports === undefined;
  if (!isInert || !replaced().has(key)) replaced().set(key, { exports: isInert ? inert() : exports, isInert });
  return replaced().get(key)?.exports;
}

/**
 * Finds the replacement of a module. The files of an inert package are inert too.
 * @param {string} specifier
 * @param {string} parent
 * @returns {Replacement | undefined}
 */
export function find(specifier, parent) {
  if (replaced().size === 0) return undefined;
  const key = keyOf(specifier, parent);
  const found = replaced().get(key);
  if (found || isPath(key) || !key.includes('/')) return found;
  const whole = find(dirname(key), parent);
  return whole?.isInert ? whole : undefined;
}
