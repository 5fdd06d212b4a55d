// Locks whose bug looks like another one. They have other shapes than those of python/misleading.py.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const FREE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

/** @typedef {{db: Redis, key: string, lease: number, token: string, began: number}} Hold */

/**
 * @typedef {object} Parts
 * @property {(hold: Hold) => Promise<unknown>} [attempt]
 * @property {(hold: Hold) => Promise<unknown>} [release]
 * @property {number} [pause] between attempts, in milliseconds
 * @property {object} [client] options of ioredis
 */

/** @param {Hold} hold */
const setIfFree = ({ db, key, token, lease }) => db.set(key, token, 'PX', lease, 'NX');

/** @param {Hold} hold */
const free = ({ db, key, token }) => db.eval(FREE, 1, key, token);

/**
 * A sound lock, with some of its parts replaced.
 * @param {Parts} parts
 * @returns {import('picklock').Lock}
 */
function make({ attempt = setIfFree, release = free, pause = 100, client = {} }) {
  return (m) => {
    const db = new Redis({ ...m.server, socketTimeout: 1000, ...client }).on('error', () => {});
    const hold = { db, key: m.key, lease: m.lease, token: '', began: 0 };
    return {
      async lock({ wait }) {
        Object.assign(hold, { token: randomUUID(), began: Date.now() });
        while (!(await attempt(hold))) {
          if (Date.now() + pause > hold.began + wait) return false;
          await sleep(pause);
        }
        return true;
      },
      unlock: () => release(hold),
    };
  };
}

/**
 * Stores a time in a key without a TTL, and deletes a key whose time is a lease old.
 * @param {(hold: Hold) => number} stamp
 * @returns {(hold: Hold) => Promise<unknown>}
 */
const breakIfOld = (stamp) => async (hold) => {
  const { db, key, lease } = hold;
  hold.token = String(stamp(hold));
  if (await db.setnx(key, hold.token)) return true;
  const seen = await db.get(key);
  if (seen && Date.now() - Number(seen) > lease) await db.del(key);
  return false;
};

exports.options = { lease: 1000 };
exports.lock = make({});
exports.lockStampsAttempt = make({ attempt: breakIfOld(() => Date.now()) });
exports.lockStampsCall = make({ attempt: breakIfOld((hold) => hold.began) });
exports.lockNeverReconnects = make({ client: { retryStrategy: () => null } });
exports.lockSleepsAnHour = make({ pause: 3_600_000 });

// The key has no TTL, and the release only reads it, since it compares a Buffer with a string.
exports.lockComparesBuffer = make({
  attempt: ({ db, key, token }) => db.setnx(key, token),
  release: async ({ db, key, token }) => (await db.getBuffer(key)) === token && db.del(key),
});

// The stored deadline is in seconds and the clock in milliseconds, so every holder looks expired.
exports.lockMixesUnits = make({
  async attempt(hold) {
    const { db, key, lease } = hold;
    hold.token = String((Date.now() + lease) / 1000);
    const seen = await db.get(key);
    return seen ? Number(seen) < Date.now() && (await db.getset(key, hold.token)) === seen : db.setnx(key, hold.token);
  },
});

// A refused caller writes the holder's value again, to give it a TTL.
exports.lockTouches = make({
  async attempt(hold) {
    const owner = await hold.db.get(hold.key);
    if (!owner) return setIfFree(hold);
    if ((await hold.db.pttl(hold.key)) < 0) await hold.db.psetex(hold.key, hold.lease, owner);
    return false;
  },
});
