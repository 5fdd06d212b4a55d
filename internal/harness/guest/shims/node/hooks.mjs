// Gives each machine its own class Module. Tools such as module-alias and pirates replace its functions to change what
// require does, and Node's own class is common to all machines.
import Module from 'node:module';

/**
 * @typedef {{filename?: string | null} | null | undefined} Parent
 * @typedef {object} Loader
 * @property {(id: string, parent: Parent) => unknown} load
 * @property {(id: string, parent: Parent, isMain?: boolean, options?: {paths?: string[]}) => string} resolve
 * @property {object} cache
 * @property {object} extensions
 */

/**
 * @param {Loader} loader
 * @returns {any}
 */
export function newModuleClass({ load, resolve, cache, extensions }) {
  /** @type {any} */
  const Own = class extends Module {};
  Object.defineProperty(Own, 'name', { value: 'Module' });
  // An ES module can import only an own property by its name.
  for (const name of Object.keys(Module)) {
    Object.defineProperty(Own, name, { value: Reflect.get(Module, name), writable: true, enumerable: true, configurable: true });
  }
  Own.prototype.require = function (/** @type {string} */ id) {
    return Own._load(id, this, false);
  };
  return Object.assign(Own, {
    Module: Own,
    _cache: cache,
    _extensions: extensions,
    _resolveFilename: resolve,
    _load: (/** @type {string} */ id, /** @type {Parent} */ parent) =>
      load(Own._resolveFilename === resolve ? id : Own._resolveFilename(id, parent, false), parent),
  });
}
