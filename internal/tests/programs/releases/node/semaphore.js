// The renewing mutex of redis-semaphore, in releases whose acquire takes no signal.
const { Mutex } = require('redis-semaphore');
const connect = require('./connect');

exports.options = { renews: true };

exports.lock = (m) => {
  const client = connect(m.server);
  const held = {};
  const lock = (call) => {
    const settings = { lockTimeout: m.lease, acquireTimeout: call.wait, retryInterval: 50, onLockLost: call.lost };
    held.mutex = new Mutex(client, m.key, settings);
    return held.mutex.tryAcquire();
  };
  return { tellsLoss: true, lock, unlock: () => held.mutex.release() };
};
