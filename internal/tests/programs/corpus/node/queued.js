// A job whose client sends a queued SETNX after the call has timed out.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

exports.options = { lease: 30_000, longest: 5000 };

const numbering = (take) => (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return async () => {
    const token = randomUUID();
    if (!(await take(redis, token))) return;
    try {
      const number = await redis.llen('invoices');
      await m.work();
      await redis.rpush('invoices', number);
    } finally {
      await redis.eval(RELEASE, 1, 'lock', token);
    }
  };
};

async function takeInSteps(redis, token) {
  return (await redis.setnx('lock', token)) && redis.expire('lock', 30);
}

exports.job = numbering(takeInSteps);
exports.jobRepaired = numbering((redis, token) => redis.set('lock', token, 'EX', 30, 'NX'));
