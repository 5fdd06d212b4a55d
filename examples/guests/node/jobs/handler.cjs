// A booking handler with a lock for each seat. The lock admits its owner again, and the owner is the whole process.
const assert = require('node:assert');
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const ENTER = `if (redis.call('get', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', 30000) return 1`;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

/** @type {import('picklock').JobOptions} */
exports.options = {
  lease: 30_000,
  longest: 5000,
  concurrent: true,
  calls: [['book', 'seat-1'], ['book', 'seat-2']],
  async invariant(m) {
    for (const seat of ['seat-1', 'seat-2']) assert((await m.store.get(seat, 0)) <= 1, `${seat} was sold twice`);
  },
};

/**
 * @param {() => string} newOwner
 * @returns {import('picklock').Handler}
 */
const bookings = (newOwner) => (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return {
    async book(/** @type {string} */ seat) {
      const owner = newOwner();
      if (!(await redis.eval(ENTER, 1, `lock:${seat}`, owner))) return;
      try {
        if (await m.store.get(seat)) return;
        await m.work();
        await m.store.update(seat, (tickets) => tickets + 1, 0);
      } finally {
        await redis.eval(RELEASE, 1, `lock:${seat}`, owner);
      }
    },
  };
};

const instance = randomUUID();
exports.job = bookings(() => instance);
exports.jobRepaired = bookings(randomUUID);
