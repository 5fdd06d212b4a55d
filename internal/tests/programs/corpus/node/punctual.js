// A leader that wakes 5 ms before its next duty, and then polls the clock. leaderEndless compares two different clocks.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('ioredis');

const KEEP = `if (redis.call('get', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', 10000) return 1`;

exports.options = { lease: 10_000, within: 30_000 };

const loop = (isEarly) => (m) => async ({ signal }) => {
  const redis = new Redis(m.url, { commandTimeout: 1000, socketTimeout: 1000 }).on('error', () => {});
  const me = randomUUID();
  while (!signal.aborted) {
    const due = performance.now() + 2000;
    if (await redis.eval(KEEP, 1, 'chief', me).catch(() => 0)) m.duty();
    await sleep(due - performance.now() - 5);
    while (isEarly(due));
  }
};

exports.leader = loop((due) => performance.now() < due);
exports.leaderEndless = loop(function comparesClocks(due) {
  return Date.now() > due;
});
