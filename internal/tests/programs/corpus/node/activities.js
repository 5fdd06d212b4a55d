// Locks that differ in what their clients do while nobody gets in.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const FREE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

exports.options = { lease: 1000 };

/**
 * @param {{client?: object, touches?: boolean}} mistakes
 * @returns {import('picklock').Lock}
 */
const make = ({ client = { socketTimeout: 500 }, touches = false }) => (m) => {
  const db = new Redis({ ...m.server, ...client }).on('error', () => {});
  let token = '';
  return {
    async lock({ wait }) {
      token = randomUUID();
      const attempt = db.multi().set(m.key, token, 'PX', m.lease, 'NX');
      if (touches) attempt.pexpire(m.key, m.lease);
      const replies = await attempt.exec();
      if (replies?.[0][1] === 'OK') return true;
      await sleep(Math.min(100, wait));
      return false;
    },
    unlock: () => db.eval(FREE, 1, m.key, token),
  };
};

exports.lock = make({});
exports.lockWithoutTimeout = make({ client: { keepAlive: null } });
exports.lockRenewsWhenRefused = make({ touches: true });
