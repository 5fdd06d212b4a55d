// The simple lock of redlock-universal.
const { createLock, IoredisAdapter, LockAcquisitionError } = require('redlock-universal');
const connect = require('./connect');

exports.options = { recovery: 60_000 }; // its circuit breaker stays open for so long

exports.lock = (m) => {
  const mutex = createLock({ adapter: new IoredisAdapter(connect(m.server)), key: m.key, ttl: m.lease });
  let hold;
  return {
    async lock() {
      try {
        hold = await mutex.acquire();
        return true;
      } catch (error) {
        if (error instanceof LockAcquisitionError && /already held/.test(error.cause?.message)) return false;
        throw error;
      }
    },
    unlock: () => mutex.release(hold),
  };
};
