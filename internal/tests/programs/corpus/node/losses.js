// A lock that reports a refused renewal, and a variant that reports its release too. Neither has an alarm.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const IF_OWNER = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end ";
const SET = "redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1";

/** @param {{reportsRelease?: boolean}} bugs */
function watchdog({ reportsRelease = false }) {
  const make = (m) => {
    const redis = new Redis(m.server);
    redis.on('error', () => {});
    let hold;

    async function renew({ token, lost }) {
      const kept = await redis.eval(IF_OWNER + SET, 1, m.key, token, m.lease).catch(() => 0);
      if (!kept && hold?.token === token) lost();
    }

    return {
      tellsLoss: true,
      async lock(call) {
        const token = randomUUID();
        while (!(await redis.set(m.key, token, 'PX', m.lease, 'NX'))) await sleep(50, null, { signal: call.signal });
        hold = { token, lost: call.lost };
        hold.timer = setInterval(renew, m.lease / 3, hold);
      },
      async unlock() {
        const { token, lost, timer } = hold;
        clearInterval(timer);
        hold = undefined;
        await redis.eval(IF_OWNER + "return redis.call('DEL', KEYS[1])", 1, m.key, token);
        if (reportsRelease) lost();
      },
    };
  };
  return Object.assign(make, { renews: true });
}

module.exports = {
  lock: watchdog({}),
  lockReportingRelease: watchdog({ reportsRelease: true }),
};
