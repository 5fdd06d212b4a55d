// The mutex of redis-semaphore, which renews its lease in the background.
const { Mutex } = require('redis-semaphore');
const connect = require('./connect');

exports.options = { renews: true };

exports.lock = (m) => {
  const redis = connect(m.server);
  let mutex;
  return {
    tellsLoss: true,
    lock({ signal, lost }) {
      mutex = new Mutex(redis, m.key, { lockTimeout: m.lease, retryInterval: 50, onLockLost: lost });
      return mutex.tryAcquire(signal);
    },
    unlock: () => mutex.release(),
  };
};
