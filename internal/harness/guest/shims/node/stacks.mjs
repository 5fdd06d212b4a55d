// Tells the lock's own code from Node, the shim and the client libraries, and refuses what is not simulated.
import { realpathSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promiseHooks } from 'node:v8';
import { encode } from './host.mjs';
import { machine } from './machine.mjs';
import { original } from './sourcemaps.mjs';

/** The client libraries, and common helpers without state. They are loaded once for all machines. */
export const LIBRARIES = ['ioredis', 'iovalkey', 'redis', '@redis', 'bluebird', 'debug', 'reflect-metadata', 'tslib'];

const SHIM = fileURLToPath(new URL('.', import.meta.url));
const MAIN = process.argv[2] && realpathSync(process.argv[2]);
const PACKAGE = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;
const LIBRARY = new RegExp(`/node_modules/(${LIBRARIES.join('|')}|lodash|redis-parser|standard-as-callback)/`);
const FRAME = /^ +at (?:async )?(?:(.+?) \()?((?:file:\/\/)?\/.+):(\d+):(\d+)\)?$/gm;

/** @typedef {{name: string, file: string, line: number, loaded: string}} Frame */

/** @param {any} error */
export function framesOf(error) {
  return [...String(error?.stack).matchAll(FRAME)]
    .map(([, name = '<anonymous>', at, line, column]) => {
      const loaded = at[0] === '/' ? at : fileURLToPath(at);
      return { name, loaded, ...original(loaded, Number(line), Number(column)) };
    })
    .filter(({ file }) => !file.startsWith(SHIM));
}

function runningFrames() {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 50;
  const frames = framesOf(new Error());
  Error.stackTraceLimit = limit;
  return frames;
}

export const isOwn = (/** @type {Frame} */ frame) => !LIBRARY.test(frame.file);
export const format = (/** @type {Frame[]} */ frames) => frames.map((f) => `${f.name}\n    ${f.file}:${f.line}\n`).join('');

export const callerName = () => runningFrames()[0]?.name ?? '';
export const here = () => format(runningFrames());
export const stackOf = (/** @type {unknown} */ error) => format(framesOf(error));

/** The lock's own frames behind a write. */
export const site = () => format(runningFrames().filter(isOwn)) || machine.site;

/** The field STACK of a stand-in's action. */
export const tracedSite = () => (machine.traced ? encode(site()) : '');

/** @type {Function | undefined} */
let stopTracing;

/**
 * Clients may write after their caller has left the stack. The promise that they return shows who that was.
 * @param {boolean} on
 */
export function traceCallers(on) {
  stopTracing?.();
  stopTracing = on ? promiseHooks.onInit(noteCaller) : undefined;
}

/** @type {WeakMap<object, Frame[]>} Where each promise of a traced run was made. */
export const origins = new WeakMap();

function noteCaller(/** @type {object} */ promise) {
  const frames = runningFrames();
  origins.set(promise, frames);
  if (frames.findIndex(isOwn) > 0) machine.site = format(frames.filter(isOwn));
}

/** The module to replace so that the running code is not reached: the package that the application has called. */
function replaceable() {
  /** @type {string[]} */
  const packages = [];
  for (const frame of runningFrames()) {
    if (!isOwn(frame)) return undefined; // a client library is needed
    const name = PACKAGE.exec(frame.loaded)?.[1];
    if (name) packages.push(name);
    else if (frame.loaded === MAIN) return packages[0]; // the outermost may be the application itself
    else return packages.at(-1) ?? relative(dirname(MAIN), frame.loaded).replace(/^(?!\.\.\/)/, './');
  }
  return packages.at(-1);
}

/** There is no m while the user's file loads. */
export const replacing = (/** @type {string} */ module) =>
  `call m.replace('${module}') before the import${machine.hasLoaded ? '' : ', with both inside the exported function'}`;

/** How to do without the running code; empty if no module can be named. */
export function advice() {
  const module = replaceable();
  return module ? `${module} needs it, so ${replacing(module)}` : '';
}

/** @type {WeakSet<object>} */
export const loadErrors = new WeakSet();

/** Notes that an error arose while a module was linked or its top level ran, and returns it. */
export function asLoadError(/** @type {unknown} */ error) {
  if (error instanceof Error) loadErrors.add(error);
  return error;
}

/** Hides a native addon, so that an optional require falls back on JavaScript. */
export class NativeAddonError extends Error {
  code = 'MODULE_NOT_FOUND';

  /** @param {string} file */
  constructor(file) {
    super(`the native addon ${file} is not simulated; ${replacing(replaceable() ?? PACKAGE.exec(file)?.[1] ?? file)}`);
  }
}

/**
 * Ends the run without a verdict, whether or not the lock catches the returned error.
 * @param {string} message
 */
export function refusal(message, detail = here()) {
  machine.send(`refuse 0 ${encode(message)} ${encode(detail)}`);
  return new Error(message);
}

export const unsupported = (/** @type {string} */ what) => refusal(`${what} is not simulated; ${advice()}`.replace(/; $/, ''));
