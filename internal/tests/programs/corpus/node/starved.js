// A job whose renewals come from a timer, and which pauses during its work.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const IF_MINE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call(unpack(ARGV, 2)) or 0";

exports.options = { lease: 900, longest: 3000 };

/** @param {number} span */
function spin(span) {
  const end = Date.now() + span;
  while (Date.now() < end);
}

/**
 * @param {(span: number) => unknown} pause
 * @returns {import('picklock').Job}
 */
const make = (pause) => (m) => {
  const db = new Redis({ ...m.server, socketTimeout: 250 }).on('error', () => {});
  return async () => {
    const token = randomUUID();
    if (!(await db.set('index', token, 'PX', 900, 'NX'))) return;
    const renew = () => db.eval(IF_MINE, 1, 'index', token, 'pexpire', 'index', 900).catch(() => {});
    const timer = setInterval(renew, 300);
    try {
      await Promise.all([m.work(), sleep(200).then(() => pause(800))]);
    } finally {
      clearInterval(timer);
      await db.eval(IF_MINE, 1, 'index', token, 'del', 'index');
    }
  };
};

exports.job = make(sleep);
exports.jobSpins = make(spin);
