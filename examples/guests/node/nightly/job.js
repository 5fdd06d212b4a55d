// The test of billing.js. Run it with: picklock run --in job.js
exports.options = { lease: 300_000, longest: 120_000 };

/** @param {import('picklock').JobMachine} m */
exports.job = (m) => {
  process.env.REDIS_URL = m.url;
  m.replace('./payments', { chargeAll: m.work });
  return require('./billing').nightly;
};
