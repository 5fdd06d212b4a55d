// A lock that waits for a limited time and has an interval for each hold.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('ioredis');

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

exports.options = { lease: 1000 };

const untidy = (bug) => (m) => {
  const redis = new Redis(m.url, { socketTimeout: 2000 }).on('error', () => {});
  let token;
  let interval;
  return {
    async lock({ signal }) {
      token = randomUUID();
      for (let attempt = 0; attempt < 10; attempt++) {
        const won = await redis.set(m.key, token, 'PX', m.lease, 'NX');
        if (won) {
          interval = setInterval(() => {}, 5000);
          return true;
        }
        await sleep(50, null, { signal });
      }
      if (bug === 'throws') throw new Error('too many attempts');
      return false;
    },
    async unlock() {
      if (bug !== 'interval') clearInterval(interval);
      await redis.eval(RELEASE, 1, m.key, token);
    },
  };
};

exports.lock = untidy('');
exports.lockThrows = untidy('throws');
exports.lockIntervalPerHold = untidy('interval');
