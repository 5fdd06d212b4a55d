// A gate that passed with 4511a4a1.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const FREE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

exports.options = {
  lease: 30_000,
  longest: 10_000,
  known: [
    { name: 'overlap/unlocked/error', seeds: 21, signatures: 'connect failed; job: SET failed', reason: 'the report is idempotent' },
    { name: 'overlap/unlocked/no-request', seeds: 5, signatures: 'job', reason: 'the report is idempotent' },
  ],
};
exports.job = (m) => {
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
