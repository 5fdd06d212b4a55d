// A correct job with the longest lease. Its client keeps dialing during an outage, which lasts for days.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";
const WEEK = 7 * 24 * 3600 * 1000;

exports.options = { lease: WEEK, longest: 5000 };

exports.job = (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return async () => {
    const token = randomUUID();
    if (!(await redis.set('lock', token, 'PX', WEEK, 'NX'))) return;
    try {
      await m.work();
    } finally {
      await redis.eval(RELEASE, 1, 'lock', token);
    }
  };
};
