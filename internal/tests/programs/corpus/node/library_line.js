// A job whose lock library sends its script from a callback, so that the request's stack has no line of this file.
const Redis = require('ioredis');
const Redlock = require('redlock');

exports.options = { lease: 4000, longest: 100 };

/**
 * @param {boolean} releasesAfterError
 * @returns {import('picklock').Job}
 */
const make = (releasesAfterError) => (m) => {
  const locks = new Redlock([new Redis({ ...m.server, socketTimeout: 1000 }).on('error', () => {})], { retryCount: 0 });
  return async function invoice() {
    const held = await locks.lock('invoice', 4000);
    try {
      await m.work();
    } catch (error) {
      if (!releasesAfterError) throw error;
    }
    await held.unlock();
  };
};

exports.job = make(true);
exports.jobKeepsLock = make(false);
