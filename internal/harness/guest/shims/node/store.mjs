// The stand-in for a job's database. Values travel as JSON, and a missing key is the empty text.
import { inspect } from 'node:util';
import { decode, encode } from './host.mjs';
import { local, machine, purpose } from './machine.mjs';
import { refusal, tracedSite } from './stacks.mjs';

/** @type {() => Map<number, (value: string) => void>} */
const pending = local(() => new Map());

/** Refuses what JSON.stringify would drop or turn into something else. */
function dump(/** @type {unknown} */ value) {
  return JSON.stringify(value, (key, part) => {
    const opaque = [Map, Set, Promise, Function].find((type) => part instanceof type);
    const isLost = typeof part === 'number' ? !Number.isFinite(part) : ['bigint', 'symbol'].includes(typeof part);
    if (opaque || isLost || (part === undefined && key === '')) {
      throw refusal(`m.store takes only JSON values, and got ${opaque ? `a ${opaque.name}` : inspect(part)}`);
    }
    return part;
  });
}

/**
 * @param {string} site
 * @param {string} command
 * @param {unknown} key
 * @returns {Promise<string>} the value before the access
 */
function access(site, command, key, value = '', expected = '') {
  if (typeof key !== 'string') throw refusal(`m.store got a key of type ${typeof key}: want a string`);
  const id = ++machine.lastId;
  machine.send(`access ${id} ${purpose.getStore() ?? 0} ${command} ${[key, value, expected].map(encode).join(' ')} ${site}`);
  return new Promise((resolve) => pending().set(id, resolve));
}

/**
 * Takes the event "accessed".
 * @param {number} id
 */
export function accessed(id, value = '') {
  pending().get(id)?.(decode(value));
  pending().delete(id);
}

export const newStore = () => ({
  async get(/** @type {string} */ key, /** @type {unknown} */ fallback) {
    const text = await access(tracedSite(), 'GET', key);
    return text ? JSON.parse(text) : fallback;
  },

  async getLagging(/** @type {string} */ key, /** @type {number} */ lag, /** @type {unknown} */ fallback) {
    if (typeof lag !== 'number' || !(lag >= 0 && lag < 1e12)) {
      throw refusal(`m.store got the lag ${inspect(lag)}: want a number of milliseconds, 0 or more`);
    }
    const text = await access(tracedSite(), 'GET', key, String(Math.round(lag * 1000)));
    return text ? JSON.parse(text) : fallback;
  },

  async put(/** @type {string} */ key, /** @type {unknown} */ value) {
    await access(tracedSite(), 'PUT', key, dump(value));
  },

  /**
   * @param {string} key
   * @param {(old: unknown) => unknown} change
   * @param {unknown} fallback is copied, since change may modify it and be called again
   */
  async update(key, change, fallback) {
    const site = tracedSite(); // the caller may have left the stack by the time of the write
    for (;;) {
      const old = await access(site, 'GET', key);
      const text = dump(change(old ? JSON.parse(old) : structuredClone(fallback)));
      if (text === old || (await access(site, 'SWAP', key, text, old)) === old) return JSON.parse(text);
    }
  },
});
