// The rows of redlock 4 in docs/guides/libraries.md.
const { Redis } = require('ioredis');
// @ts-expect-error: it has no type declarations
const Redlock = require('redlock');

exports.options = { lease: 10_000 };

/**
 * @param {import('picklock').Machine} m
 * @param {number} [socketTimeout]
 */
function connect(m, socketTimeout) {
  const redlock = new Redlock([new Redis({ ...m.server, socketTimeout }).on('error', () => {})]);
  return () => redlock.lock(m.key, m.lease).catch((/** @type {Error} */ error) => {
    if (error.name !== 'LockError') throw error;
    return null;
  });
}

/** @param {import('picklock').Machine} m */
exports.lock = (m) => {
  const acquire = connect(m);
  /** @type {any} */
  let hold;
  return {
    async lock() {
      hold = await acquire();
      return hold !== null;
    },
    unlock: () => hold.unlock(),
  };
};

/**
 * Extends three times in a lease. The work stops at the hold's expiration, or if an extension fails.
 * @param {import('picklock').Machine} m
 */
exports.lockRenewed = (m) => {
  const acquire = connect(m, 1000);
  /** @type {() => Promise<void>} */
  let release;
  return {
    tellsLoss: true,
    /** @param {import('picklock').Call} call */
    async lock({ until, lost }) {
      const hold = await acquire();
      if (hold === null) return false;
      until(hold.expiration);
      const timer = setInterval(() => hold.extend(m.lease).then(() => until(hold.expiration), lost), m.lease / 3);
      release = () => {
        clearInterval(timer);
        return hold.unlock();
      };
      return true;
    },
    unlock: () => release(),
  };
};
Object.assign(exports.lockRenewed, { renews: true });
