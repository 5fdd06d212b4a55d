// redlock 4 on one server.
const Redlock = require('redlock');
const connect = require('./connect');

exports.lock = (m) => {
  const redlock = new Redlock(m.servers.map(connect));
  let hold;
  return {
    async lock({ until }) {
      try {
        hold = await redlock.lock(m.key, m.lease);
      } catch (error) {
        if (error.name === 'LockError') return false;
        throw error;
      }
      until(hold.expiration);
      return true;
    },
    unlock: () => hold.unlock(),
  };
};
