// A correct job and two correct leader loops on ioredis.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const LEASE = 10_000;
const CLAIM = `local owner = redis.call('get', KEYS[1])
if owner and owner ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[1], 'px', ${LEASE}) return 1`;
const RENEW = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ${LEASE}) end return 0`;
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

/** @param {string} url */
const connect = (url) => new Redis(url, { commandTimeout: 1000, socketTimeout: 2000 }).on('error', () => {});

export const options = { lease: LEASE };

/**
 * Renews on an interval, and aborts the work at the first renewal that fails.
 * @type {import('picklock').Job}
 */
export const job = (m) => {
  const redis = connect(m.url);
  return async (call) => {
    const [me, lost] = [randomUUID(), new AbortController()];
    if (!(await redis.set('export', me, 'PX', LEASE, 'NX'))) return;
    const renew = async () => (await redis.eval(RENEW, 1, 'export', me).catch(() => 0)) || lost.abort();
    const watchdog = setInterval(renew, LEASE / 4);
    call.signal.addEventListener('abort', () => lost.abort());
    try {
      await m.work({ signal: lost.signal });
    } finally {
      clearInterval(watchdog);
      await redis.eval(RELEASE, 1, 'export', me);
    }
  };
};
Object.assign(job, { longest: 25_000, stops: true });

/**
 * Is driven by a timer, like an elector with the methods start and stop.
 * @type {import('picklock').Leader}
 */
export const leader = (m) => {
  const [redis, me] = [connect(m.url), randomUUID()];
  return async ({ signal }) => {
    const timer = setInterval(async () => {
      if ((await redis.eval(CLAIM, 1, 'leader', me).catch(() => 0)) && !signal.aborted) await m.duty();
    }, LEASE / 4);
    await once(signal, 'abort');
    clearInterval(timer);
    await redis.eval(RELEASE, 1, 'leader', me);
  };
};
leader.within = 3 * LEASE;

/**
 * Ends its process at any error, and leaves the rest to a supervisor.
 * @type {import('picklock').Leader}
 */
export const leaderSupervised = (m) => {
  const [redis, me] = [connect(m.url), randomUUID()];
  return async ({ signal }) => {
    for (;;) {
      if (await redis.eval(CLAIM, 1, 'leader', me).catch(() => process.exit(1))) await m.duty();
      await sleep(LEASE / 4, null, { signal });
    }
  };
};
Object.assign(leaderSupervised, { within: 3 * LEASE, restarts: 2000 });
