// A leader loop that gives its key a TTL with a second request.
//
// leader          fails: after a crash between the two, the key stays and nobody leads again.
// leaderRepaired  passes.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('ioredis');

const KEEP = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 9000) end";

/**
 * @param {Redis} redis
 * @param {string} me
 * @param {boolean} atomic
 */
async function campaign(redis, me, atomic) {
  await (atomic ? redis.set('chair', me, 'PX', 9000, 'NX') : redis.setnx('chair', me));
  return redis.eval(KEEP, 1, 'chair', me);
}

/** @type {(atomic: boolean) => import('picklock').Leader} */
const leaderOf = (atomic) => (m) => {
  const redis = new Redis(m.url, { commandTimeout: 1000, socketTimeout: 1000 }).on('error', () => {});
  const me = randomUUID();
  return async ({ signal }) => {
    for (; !signal.aborted; await sleep(3000)) {
      if (await campaign(redis, me, atomic).catch(() => false)) await m.duty();
    }
  };
};

exports.options = { lease: 9000, within: 27_000 };
exports.leader = leaderOf(false);
exports.leaderRepaired = leaderOf(true);
