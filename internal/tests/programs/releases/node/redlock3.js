// redlock 3 on a client that returns numbers as strings.
const Redlock = require('redlock');
const connect = require('./connect');

exports.lock = (m) => {
  const redlock = new Redlock([connect({ ...m.server, stringNumbers: true })]);
  let hold;
  return {
    async lock({ until }) {
      hold = await redlock.lock(m.key, m.lease).catch(Redlock.LockError, () => null);
      if (hold) until(hold.expiration);
      return hold !== null;
    },
    unlock: () => hold.unlock(),
  };
};
