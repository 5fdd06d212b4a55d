// The entries are those that f047e30a printed.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const FREE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

exports.options = {
  lease: 30_000,
  longest: 10_000,
  known: [
    { name: 'overlap/unlocked/error', seeds: 23, signatures: 'connect failed; job: SET failed', needs: 'a fault', reason: 'the work is idempotent' },
    { name: 'overlap/unlocked/no-request', seeds: 2, signatures: 'job', needs: 'a severe fault', reason: 'the work is idempotent' },
  ],
};
exports.job = (m) => {
  m.lockKeys('report');
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return async () => {
    const id = randomUUID();
    if (!(await redis.set('report', id, 'EX', 30, 'NX').catch(() => 'the bug: works without the lock'))) return;
    try {
      await m.work();
    } finally {
      await redis.eval(FREE, 1, 'report', id);
    }
  };
};
