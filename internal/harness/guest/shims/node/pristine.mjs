// Puts the shared packages back, after each run, as they were when they were loaded. It covers what can be reached from
// their exports through properties, maps and sets. Closures, private fields and native code are out of its reach.
import { createRequire, isBuiltin } from 'node:module';
import { types } from 'node:util';

const { cache } = createRequire(import.meta.url);

/** @param {any} owner */
const keysOf = (owner) => (typeof owner === 'function' ? Object.keys(owner) : Reflect.ownKeys(owner));

/** The properties of an object, or the entries of a map or a set, with a copy. */
class Part {
  /** @type {Map<any, PropertyDescriptor>} */
  saved = new Map();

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
  }

  values() {
    return [...this.saved.values()].map(({ value }) => value);
  }

  changed() {
    const { owner, isCollection } = this;
    if ((isCollection ? owner.size : keysOf(owner).length) !== this.saved.size) return true;
    for (const [key, property] of this.saved) {
      if (!('value' in property)) continue;
      const live = isCollection ? owner.has(key) && (owner.get ? owner.get(key) : key) : owner[key];
      if (!Object.is(live, property.value)) return true;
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

/** @type {Part[]} */
const parts = [];
/** @type {Set<unknown>} Node's own objects, which a package may refer to, are here from the start. */
const seen = new Set([globalThis, process, process.env, console, cache, Object.prototype]);
let modules = 0;

/** @param {any[]} pending */
function save(pending) {
  while (pending.length > 0) {
    const value = pending.pop();
    if (Object(value) !== value || seen.has(value) || ArrayBuffer.isView(value) || types.isProxy(value)) continue;
    seen.add(value);
    const part = new Part(value);
    if (typeof value === 'function') pending.push(value.prototype);
    if (typeof value !== 'function' || value.prototype || part.saved.size > 0) parts.push(part);
    for (const inner of part.values()) pending.push(inner);
  }
}

/** Accepts the present state of some parts, and of the modules that are new. */
function accept(/** @type {Part[]} */ changed) {
  changed.forEach((part) => part.save());
  const exported = Object.values(cache).map((module) => module?.exports);
  modules = exported.length;
  save([...exported, ...changed.flatMap((part) => part.values())]);
}

/**
 * Makes what loading a module adds and changes part of the state to which runs return.
 * @template T
 * @param {string} id
 * @param {() => T} load
 */
export function loading(id, load) {
  if (isBuiltin(id)) return load();
  const untouched = parts.filter((part) => !part.changed());
  try {
    return load();
  } finally {
    accept(untouched.filter((part) => part.changed()));
  }
}

export function restore() {
  const changed = parts.filter((part) => part.changed());
  // A package has loaded a part of itself late, and that would not repeat its changes.
  if (Object.keys(cache).length === modules) changed.forEach((part) => part.restore());
  else accept(changed);
}
