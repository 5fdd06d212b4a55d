// Broken: an acquire that timed out goes on polling, and later takes the key for nobody. No fault is needed.
const Redis = require('ioredis'), { randomUUID } = require('crypto');
const nap = (ms) => new Promise((r) => setTimeout(r, ms));
const FREE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";
const make = (stops, pause) => (m) => {
  const db = new Redis({ ...m.server, socketTimeout: 2000 }).on('error', () => {});
  let held;
  return {
    async lock({ wait }) {
      const id = randomUUID();
      let over = false;
      const poll = async () => {
        while (!(stops && over)) {
          if (await db.set(m.key, id, 'PX', m.lease, 'NX')) {
            if (stops && over) await db.eval(FREE, 1, m.key, id);
            return true;
          }
          await nap(pause ?? Math.min(m.lease / 2, 500));
        }
      };
      const won = await Promise.race(wait === Infinity ? [poll()] : [poll(), nap(wait).then(() => false)]);
      over = true;
      if (won) held = id;
      return won;
    },
    unlock: () => db.eval(FREE, 1, m.key, held),
  };
};
exports.lockBroken = make(false);
exports.lockRepaired = make(true);
// Broken too, and it polls often under a long lease.
exports.lockBusy = make(false, 100);
