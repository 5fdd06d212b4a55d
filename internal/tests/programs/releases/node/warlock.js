// node-redis-warlock, with touch as the extension.
const Warlock = require('node-redis-warlock');
const redis = require('redis');

exports.options = { extendable: true };

// Calls a function that takes a callback, and resolves to all its results.
const results = (start) => new Promise((resolve, reject) => {
  start((error, ...values) => (error ? reject(error) : resolve(values)));
});

exports.lock = (m) => {
  const warlock = Warlock(redis.createClient(m.server).on('error', () => {}));
  let id;
  return {
    async lock() {
      const [acquired, token] = await results((done) => warlock.lock(m.key, m.lease, done));
      if (acquired) id = token;
      return Boolean(acquired);
    },
    extend: async () => Boolean((await results((done) => warlock.touch(m.key, id, m.lease, done)))[0]),
    unlock: () => results((done) => warlock.unlock(m.key, id, done)),
  };
};
