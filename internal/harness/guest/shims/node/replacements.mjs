// The modules that a machine has replaced.
import { dirname, resolve } from 'node:path';
import { inertModule } from './inert.mjs';
import { local, machine } from './machine.mjs';
import { memoize } from './memoize.mjs';
import { isPath } from './resolution.mjs';

/**
 * @typedef {object} Replacement
 * @property {any} exports
 * @property {boolean} isInert
 * @property {boolean} isMatched
 * @property {string} specifier
 * @property {Error} origin has the stack of m.replace
 * @property {number} imports how many there had been before it
 */

let imports = 0;

/** @type {() => Map<string, Replacement>} By keyOf. */
const replaced = local(() => new Map());

/** Names a module in the same way for all importers, also if it is not installed. */
const keyOf = memoize((parent) =>
  memoize((specifier) => {
    if (!isPath(specifier)) return specifier.replace(/^node:/, '');
    return resolve(dirname(parent), specifier).replace(/(\/index)?(\.[cm]?[jt]sx?)?$/, '');
  }),
);

/** Without this mark, compiled code takes the whole module for its default export. */
function marked(/** @type {any} */ exports) {
  if (!Object.hasOwn(exports ?? {}, 'default') || exports.__esModule !== undefined) return exports;
  return Object.defineProperty(Object.isExtensible(exports) ? exports : { ...exports }, '__esModule', { value: true });
}

/**
 * @param {string[]} specifiers the user's, and others of the same module
 * @param {string} parent
 * @param {unknown} exports
 */
export function add(specifiers, parent, exports) {
  const keys = specifiers.map(keyOf(parent));
  const isInert = exports === undefined;
  const earlier = isInert ? keys.map((key) => replaced().get(key)).find(Boolean) : undefined;
  const replacement = earlier ?? {
    exports: marked(isInert ? inertModule() : exports),
    isInert,
    specifier: specifiers[0],
    origin: new Error(),
    isMatched: false,
    imports,
  };
  for (const key of keys) replaced().set(key, replacement);
  return replacement.exports;
}

/**
 * The files of an inert package are inert too.
 * @param {string} key
 * @returns {Replacement | undefined}
 */
function lookUp(key) {
  const found = replaced().get(key);
  if (found || isPath(key) || !key.includes('/')) return found;
  const whole = lookUp(dirname(key));
  return whole?.isInert ? whole : undefined;
}

/**
 * Finds the replacement for an import.
 * @param {string} specifier
 * @param {string} parent
 */
export function find(specifier, parent) {
  imports++;
  const found = replaced().size === 0 ? undefined : lookUp(keyOf(parent)(specifier));
  if (found) found.isMatched = true;
  return found;
}

export const names = () => [...replaced().keys()].join('\n');

/** A constructor that waits, and has imported nothing since a replacement, may not have reached the application yet. */
export const unmatched = () =>
  [...new Set(replaced().values())].filter((r) => !r.isMatched && (machine.handles.size > 0 || r.imports < imports));
