// An hourly job whose key expires with the hour. With one name for all hours, the old key refuses a punctual call.
const { Redis } = require('ioredis');

const HOUR = 3_600_000;

exports.options = { lease: HOUR, every: HOUR, longest: 1000 };

const hourly = (keyOf) => (m) => {
  const redis = new Redis(m.url, { socketTimeout: 2000 }).on('error', () => {});
  return async function report() {
    const now = Date.now();
    const won = await redis.set(keyOf(Math.floor(now / HOUR)), m.name, 'PX', HOUR - (now % HOUR), 'NX');
    if (won) await m.work();
  };
};

exports.job = hourly(() => 'report');
exports.jobRepaired = hourly((hour) => `report:${hour}`);
