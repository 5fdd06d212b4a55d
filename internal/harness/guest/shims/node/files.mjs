// Asynchronous file operations, done at once. In Node's thread pool they would finish in some later step.
import fs from 'node:fs';
import { promisify } from 'node:util';
import { machine, patch } from './machine.mjs';

/** @type {Record<string, any>} */
const functions = fs;
const { writeSync, closeSync } = fs;

/** The promise forms of these return objects that have asynchronous methods of their own. */
export const WITH_HANDLES = ['glob', 'open', 'opendir'];

/** Loggers such as pino write to the descriptors of standard output and error. */
function writeOrPrint(/** @type {number} */ descriptor, /** @type {any} */ data, /** @type {any[]} */ ...rest) {
  if (descriptor !== 1 && descriptor !== 2) return writeSync(descriptor, data, ...rest);
  process.stdout.write(data);
  return Buffer.byteLength(data);
}

function close(/** @type {number} */ descriptor) {
  machine.files.delete(descriptor);
  if (descriptor > 2) closeSync(descriptor);
}

/** Closes what a machine that has ended left open. */
export function closeAll() {
  for (const descriptor of machine.files) close(descriptor);
}

/** @param {string} name */
function withCallback(name) {
  const replacement = (/** @type {any[]} */ ...args) => {
    const done = typeof args.at(-1) === 'function' ? args.pop() : () => {};
    try {
      const result = functions[`${name}Sync`](...args);
      if (name === 'open') machine.files.add(result);
      if (name === 'exists') setImmediate(done, result);
      else setImmediate(done, null, result, .../^(read|write)v?$/.test(name) ? [args[1]] : []);
    } catch (error) {
      setImmediate(done, error);
    }
  };
  // Properties of the original tell promisify about its results.
  for (const key of Object.getOwnPropertySymbols(functions[name])) patch(replacement, { [key]: functions[name][key] });
  return Object.assign(replacement, 'native' in functions[name] && { native: replacement });
}

export function install() {
  patch(fs, { writeSync: writeOrPrint, closeSync: close });
  for (const name of Object.keys(fs).filter((name) => functions[`${name}Sync`] && name !== 'opendir')) {
    patch(fs, { [name]: withCallback(name) });
    if (name in fs.promises && !WITH_HANDLES.includes(name)) patch(fs.promises, { [name]: promisify(functions[name]) });
  }
}
