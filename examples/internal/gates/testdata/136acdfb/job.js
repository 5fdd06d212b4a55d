// A gate that passed with 136acdfb.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

exports.options = { lease: 300_000, longest: 120_000 };
exports.job = (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return async () => {
    const id = randomUUID();
    if (!(await redis.set('report', id, 'EX', 300, 'NX'))) return;
    try {
      await m.work();
    } finally {
      await redis.eval("return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])", 1, 'report', id);
    }
  };
};
