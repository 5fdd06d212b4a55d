// A job that misuses its client when the lock is taken.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

exports.options = { lease: 1000, longest: 700 };

const reporting = (definition) => (m) => {
  const redis = new Redis(m.url, { commandTimeout: 200, socketTimeout: 200 }).on('error', () => {});
  function prepareSkip() {
    redis.defineCommand('skip', definition);
  }
  return async () => {
    const token = randomUUID();
    if (!(await redis.set('report', token, 'PX', 1000, 'NX'))) return prepareSkip();
    try {
      return await m.work();
    } finally {
      await redis.eval(RELEASE, 1, 'report', token);
    }
  };
};

exports.job = reporting({ lua: 'return 1', numberOfKeys: 0 });
exports.jobMisuses = reporting(undefined);
