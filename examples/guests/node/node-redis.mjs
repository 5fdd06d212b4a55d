// The textbook lock on node-redis, as an ES module.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from 'redis';

const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

export async function lock(m) {
  // Keep-alive does not end a connection whose request is lost, and by default a timeout stops all reconnecting.
  const socket = { ...m.server, socketTimeout: 2000, reconnectStrategy: 100 };
  const redis = createClient({ socket }).on('error', () => {});
  await redis.connect();
  let token;
  return {
    async lock({ signal }) {
      token = randomUUID();
      while (!(await redis.set(m.key, token, { PX: m.lease, NX: true }))) await sleep(50, null, { signal });
    },
    unlock: () => redis.eval(RELEASE, { keys: [m.key], arguments: [token] }),
  };
}
