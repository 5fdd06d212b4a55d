// A correct lock whose client throws if a message follows the answer to UNSUBSCRIBE.
const { randomUUID } = require('node:crypto');
const { once } = require('node:events');
const Redis = require('ioredis');

const RELEASE = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('DEL', KEYS[1]) return redis.call('PUBLISH', KEYS[1], 'free')`;

exports.lock = (m) => {
  const connect = () => new Redis({ ...m.server, socketTimeout: 2000 }); // ioredis only logs connection errors
  const [redis, news] = [connect(), connect()];
  let token;
  return {
    async lock({ signal }) {
      token = randomUUID();
      await news.subscribe(m.key);
      try {
        while (!(await redis.set(m.key, token, 'PX', m.lease, 'NX'))) {
          await once(news, 'message', { signal: AbortSignal.timeout(200) }).catch(() => signal.throwIfAborted());
        }
      } finally {
        news.unsubscribe(m.key).catch(() => {});
      }
    },
    unlock: () => redis.eval(RELEASE, 1, m.key, token),
  };
};
