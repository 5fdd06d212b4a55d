// A loop with two bugs: it goes idle after a failed request, and also after a refused renewal.
const { randomUUID } = require('node:crypto');
const { once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 6000) end return 0";
exports.options = { lease: 6000, within: 20_000 };
const loop = (persists) => (m) => async ({ signal }) => {
  const redis = new Redis(m.url, { commandTimeout: 1000, socketTimeout: 1000 }).on('error', () => {});
  const me = randomUUID();
  for (let mine = false; !signal.aborted; await sleep(2000)) {
    try {
      if (!mine) mine = Boolean(await redis.set('head', me, 'PX', 6000, 'NX'));
      else if (!(mine = Boolean(await redis.eval(RENEW, 1, 'head', me))) && !persists) break;
    } catch {
      mine = false;
      if (!persists) break;
    }
    if (mine) m.duty();
  }
  if (!signal.aborted) await once(signal, 'abort');
};
exports.leader = loop(false);
exports.leaderRepaired = loop(true);
