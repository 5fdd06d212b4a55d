// Tests a job that takes a Redis lock: picklock run --in job.js. Replace nightly with an import of your own job.
const { randomUUID } = require('node:crypto');
const { Redis } = require('ioredis');

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

/**
 * @param {Redis} redis
 * @param {() => Promise<void>} charge
 */
async function nightly(redis, charge) {
  const token = randomUUID();
  // To see a counterexample, use 10_000 here.
  const holder = await redis.set('nightly', token, 'PX', 60_000, 'NX', 'GET');
  if (holder !== null && holder !== token) return; // ioredis resends a request whose reply was lost
  try {
    await charge();
  } finally {
    await redis.eval(RELEASE, 1, 'nightly', token);
  }
}

// In milliseconds: the TTL that the job gives its lock, and how long the work can take.
// With strict, the test fails if the lock is not found; m.lockKeys('lock:*') then names it.
exports.options = { lease: 60_000, longest: 20_000, strict: 'unknown-lock-keys' };

/** @type {import('picklock').Job} */
exports.job = (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  return () => nightly(redis, m.work); // m.work stands in for the work that the lock protects
};
