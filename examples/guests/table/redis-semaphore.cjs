// The rows of redis-semaphore in docs/guides/libraries.md.
const { Redis } = require('ioredis');
const { Mutex } = require('redis-semaphore');

exports.options = { lease: 10_000, renews: true };

/**
 * @param {import('picklock').Machine} m
 * @param {boolean} tellsLoss
 * @param {number} [socketTimeout]
 */
function adapter(m, tellsLoss, socketTimeout) {
  const redis = new Redis({ ...m.server, socketTimeout }).on('error', () => {});
  /** @type {Mutex} */
  let mutex;
  return {
    tellsLoss,
    /** @param {import('picklock').Call} call */
    lock({ signal, lost }) {
      mutex = new Mutex(redis, m.key, { lockTimeout: m.lease, onLockLost: tellsLoss ? lost : undefined });
      return mutex.tryAcquire(signal);
    },
    unlock: () => mutex.release(),
  };
}

/** @param {import('picklock').Machine} m */
exports.lock = (m) => adapter(m, false);

/** @param {import('picklock').Machine} m */
exports.lockListening = (m) => adapter(m, true, 1000);
