// A handler that replies at once, and rebuilds the page in the background under that page's own lock.
const { randomUUID } = require('node:crypto');
const Redis = require('ioredis');
const FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";
exports.options = { lease: 15_000, longest: 3000, concurrent: true, calls: [['view', 'home'], ['view', 'shop']] };
const pages = (careful) => (m) => {
  const redis = new Redis(m.url, { commandTimeout: 2000, socketTimeout: 2000 }).on('error', () => {});
  const rebuild = async (page) => {
    const me = randomUUID();
    if (!(await redis.set(`busy:${page}`, me, 'PX', 15_000, 'NX')) && careful) return;
    try { await m.work(); await redis.set(`page:${page}`, 'text'); } finally { await redis.eval(FREE, 1, `busy:${page}`, me); }
  };
  return {
    async view(page) {
      if (!(await redis.get(`page:${page}`))) return rebuild(page);
      rebuild(page).catch(() => {});
    },
  };
};
exports.job = pages(true);
exports.jobBroken = pages(false);
