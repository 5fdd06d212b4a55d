// Tests a small Redis lock: picklock run --in lock.js. Replace the methods' bodies with calls to your own lock.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

// The lease is in milliseconds. Declare guarantees here too: renews, reentrant, fair, cleansUp.
exports.options = { lease: 1000 };

exports.lock = (m) => {
  const redis = new Redis({ ...m.server, socketTimeout: 2000 }).on('error', () => {});
  let token;
  return {
    async lock({ signal, until }) {
      for (token = randomUUID(); ; await sleep(50, null, { signal })) {
        const sent = performance.now();
        // until tells the holder when to stop. A lock that renews moves this deadline, or calls lost.
        if (await redis.set(m.key, token, 'PX', m.lease, 'NX')) return until(sent + m.lease * 0.98);
      }
    },
    async unlock() {
      // To see a counterexample, use redis.del(m.key) here.
      await redis.eval(RELEASE, 1, m.key, token);
    },
  };
};
