// The values that fill a module which has been replaced with nothing.
import { callerName } from './stacks.mjs';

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

/** The helpers with which tsc, esbuild, SWC and reflect-metadata apply experimental decorators. */
const DECORATING = /\b(__decorate\w*|_ts_decorate|Decorate(Constructor|Property))\b/;

/** An experimental class decorator has the same argument as getRepository(User), so only the caller tells them apart. */
function isDecorating(/** @type {any[]} */ [target, context]) {
  if (Object.hasOwn(context ?? {}, 'addInitializer')) return true;
  return (typeof target === 'function' || Object.hasOwn(target ?? {}, 'constructor')) && DECORATING.test(callerName());
}

/**
 * Makes a value that has every property, can be called, constructed, extended and awaited, and is empty. As a decorator
 * it changes nothing.
 * @returns {any}
 */
function inert() {
  /** @type {any} */
  const self = new Proxy(function () {}, {
    get(target, key) {
      if (Object.hasOwn(target, key)) return Reflect.get(target, key);
      if (typeof key === 'symbol' || key in PROTOCOLS) return Reflect.get(Function.prototype, key) ?? PROTOCOLS[key];
      Reflect.defineProperty(target, key, { ...ASSIGNED, value: inert() });
      return Reflect.get(target, key);
    },
    // A subclass inherits this trap, and a function's name and length are read-only.
    set: (target, key, value, receiver) =>
      Reflect.defineProperty(receiver === self ? target : receiver, key, { ...ASSIGNED, value }) ||
      Reflect.set(target, key, value),
    apply: (_, __, args) => (isDecorating(args) ? undefined : inert()),
    construct: (target, _, subclass) => (subclass === self ? inert() : Reflect.construct(target, [], subclass)),
  });
  return self;
}

/**
 * Compiled imports copy the properties of a module, and an inert one cannot list its own. tsc, Babel and SWC leave an
 * ES module alone, and esbuild's copy keeps the prototype.
 */
export function inertModule() {
  const module = inert();
  Object.defineProperty(module, 'default', { ...ASSIGNED, enumerable: false, value: module });
  return Object.setPrototypeOf(module, new Proxy(() => {}, { get: (_, key) => module[key] }));
}
