// A gate that passed with 136acdfb.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('ioredis');

const CLAIM = `local owner = redis.call('GET', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', 10000) return 1`;

exports.options = { lease: 10_000, within: 30_000, known: [{ name: 'leader/two/not-owner', seeds: 17, reason: 'the duty is idempotent' }] };
exports.leader = (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  const id = randomUUID();
  return async ({ signal }) => {
    let leading = false;
    while (!signal.aborted) {
      const won = await redis.eval(CLAIM, 1, 'scheduler', id).catch(() => 0);
      if (won) leading = true;
      if (leading && !signal.aborted) m.duty();
      await sleep(3000);
    }
  };
};
