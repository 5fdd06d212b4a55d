// redlock 5, told to retry an acquire without limit.
const { default: Redlock } = require('redlock');
const connect = require('./connect');

exports.lock = (m) => {
  const redlock = new Redlock([connect(m.server)]);
  let hold;
  return {
    async lock({ until }) {
      hold = await redlock.acquire([m.key], m.lease, { retryCount: -1 });
      until(hold.expiration);
    },
    unlock: () => hold.release(),
  };
};
