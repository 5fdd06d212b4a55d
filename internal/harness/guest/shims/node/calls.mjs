// The user's lock objects, and the calls to them.
import { ZOOKEEPER_PORT } from './addresses.mjs';
import * as disk from './disk.mjs';
import { abort, isDefect, noteMisuse, report, textOf } from './errors.mjs';
import { ask, decode, encode } from './host.mjs';
import { machine, purpose } from './machine.mjs';
import * as modules from './modules.mjs';
import { stackOf } from './stacks.mjs';

/** @type {Record<string, string>} */
const METHODS = Object.fromEntries(
  'lock tryLock rlock unlock runlock extend isLocked isHeld'.split(' ').map((name) => [name.toLowerCase(), name]),
);

/**
 * What the acquire of the hold that a call is about has asked for.
 * @param {string[]} fields
 */
function readRequest([lease, permits, ...keys]) {
  return { key: decode(keys[0]), keys: keys.map(decode), lease: Math.ceil(Number(lease) / 1000), permits: Number(permits) };
}

/**
 * @param {number} id
 * @param {string} result
 */
export function finish(id, result, text = '') {
  machine.cancels.delete(id);
  machine.send(`return ${id} ${result} ${encode(text)}`);
}

const parseAddress = (/** @type {string} */ at) => ({ host: at.split(':')[0], port: Number(at.split(':')[1]) });

/**
 * @param {string} name
 * @param {number} fallback
 */
function parameter(name, fallback) {
  const text = ask(`parameter 1000 ${encode(name)}`);
  return text === '-' ? fallback : Number(text);
}

/**
 * Makes the argument of a constructor.
 * @param {string[]} fields
 */
export function machineOf([lease, permits, addresses, ...keys]) {
  machine.hasLoaded = true;
  machine.lease = Number(lease);
  const servers = addresses.split(',').map(parseAddress);
  const urls = servers[0].port === ZOOKEEPER_PORT ? [addresses] : addresses.split(',').map((at) => `redis://${at}`);
  return {
    ...readRequest([lease, permits, ...keys]),
    name: machine.name,
    ...servers[0],
    server: servers[0],
    servers,
    timeServer: parseAddress(machine.timeServer),
    url: urls[0],
    urls,
    directory: disk.DIRECTORY,
    parameter,
    replace: modules.replace,
    request: readRequest([lease, '1', ...keys]),
  };
}

/**
 * @param {number} id
 * @param {unknown} error
 */
export function failConstruction(id, error) {
  if (isDefect(error)) return abort(error);
  report(id, error);
  finish(id, 'error', `${textOf(error)}\n${stackOf(error)}`);
}

/**
 * @param {number} id
 * @param {string[]} fields
 */
export async function construct(id, [name, ...fields]) {
  try {
    const exports = await modules.main();
    const m = machineOf(fields);
    const { request } = m;
    const handle = await exports[decode(name)](m);
    machine.handles.set(id, { handle, request });
    const methods = Object.keys(METHODS).filter((verb) => typeof handle?.[METHODS[verb]] === 'function');
    const properties = Object.entries(Object.getOwnPropertyDescriptors(handle ?? {})); // calls no getter
    const flags = properties.filter(([, { value }]) => value === true).map(([key]) => `${key}=true`);
    finish(id, 'ok', [...methods, ...flags, handle?.tellsLoss ? 'lost' : ''].join(' '));
  } catch (error) {
    failConstruction(id, error);
  }
}

/**
 * Makes the argument of a lock's method.
 * @param {number} id
 * @param {number} wait
 */
function newCall(id, wait) {
  const home = machine;
  const controller = new AbortController();
  let timed = false;
  home.cancels.set(id, (why) => (why === 'deadline' && timed) || purpose.run(id, () => controller.abort()));
  return {
    get signal() {
      return controller.signal;
    },
    get wait() {
      timed = true;
      return wait < 0 ? Infinity : wait / 1000;
    },
    lost: () => home.send(`lost ${id}`),
    token: (/** @type {number | bigint | string} */ number) => home.send(`token ${id} ${BigInt(number)}`),
    /** @param {number | Date} deadline as Date.now() or performance.now() will show it */
    until(deadline) {
      const [wall, monotonic] = [home.wall, home.monotonic].map((now) => Math.floor(Number(deadline) * 1000 - now));
      if (!Number.isSafeInteger(wall)) throw new TypeError(`until(${deadline}): want a time in milliseconds`);
      home.send(`until ${id} ${Math.abs(wall) < Math.abs(monotonic) ? wall : monotonic}`);
    },
  };
}

/**
 * @param {number} id
 * @param {string[]} fields
 */
export async function invoke(id, [number, verb, wait, ...asked]) {
  const call = newCall(id, Number(wait));
  const { handle, request } = machine.handles.get(parseInt(number));
  Object.assign(request, readRequest(asked));
  try {
    const result = await purpose.run(id, () => handle[METHODS[verb] ?? verb](call));
    if (result === undefined && verb.startsWith('is')) throw new TypeError(`${METHODS[verb]} must return true or false`);
    finish(id, result || result === undefined || verb.endsWith('unlock') ? 'ok' : 'busy');
  } catch (/** @type {any} */ error) {
    if (isDefect(error)) return abort(error);
    noteMisuse(error);
    const isCancelled = call.signal.aborted && error?.name === 'AbortError';
    if (!isCancelled && !(verb in METHODS)) report(id, error);
    finish(id, isCancelled ? 'cancelled' : 'error', textOf(error));
  }
}
