// Jobs that renew their lock, and jobs whose call stays open beside the timers of their process.
const { randomUUID } = require('node:crypto');
const { EventEmitter, on, once } = require('node:events');
const { setTimeout: sleep } = require('node:timers/promises');
const { Redis } = require('ioredis');

const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 1000) end return 0";
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

exports.options = { lease: 1000, longest: 3000 };

const connect = (m) => new Redis(m.url, { commandTimeout: 200, socketTimeout: 200 }).on('error', () => {});

const renewing = (givesSignal) => (m) => {
  const redis = connect(m);
  return async function report() {
    const token = randomUUID();
    const lost = new AbortController();
    const expiryAfter = (sent) => setTimeout(() => lost.abort(), sent + 900 - performance.now());
    const asked = performance.now();
    if (!(await redis.set('report', token, 'PX', 1000, 'NX'))) return;
    let expiry = expiryAfter(asked);
    const renewer = setInterval(async () => {
      const sent = performance.now();
      if (await redis.eval(RENEW, 1, 'report', token).catch(() => 0)) {
        clearTimeout(expiry);
        expiry = expiryAfter(sent);
      }
    }, 250);
    try {
      await m.work(givesSignal ? lost.signal : undefined);
    } finally {
      clearInterval(renewer);
      clearTimeout(expiry);
      await redis.eval(RELEASE, 1, 'report', token);
    }
  };
};

exports.jobStops = Object.assign(renewing(true), { stops: true });
exports.jobUndeclared = Object.assign(renewing(true), { stops: false });
exports.jobGoesOn = renewing(false);

const waiting = (wait) => (m) => {
  const redis = connect(m);
  const worker = new EventEmitter();
  setInterval(() => {}, 20);
  setInterval(() => {}, 86_400_000);
  (async () => {
    for (const requests = on(worker, 'request'); await requests.next(); ) {
      for (let i = 0; i < 180; i++) await sleep(60_000);
      worker.emit('reply');
    }
  })();
  return async function report() {
    const token = randomUUID();
    if (!(await redis.set('report', token, 'PX', 1000, 'NX'))) return;
    const failure = await m.work().catch((error) => error);
    await redis.eval(RELEASE, 1, 'report', token);
    if (failure) {
      await wait(worker);
      throw failure;
    }
  };
};

exports.jobReturns = waiting(() => {});
exports.jobHangs = waiting((worker) => once(worker, 'reply'));
exports.jobAwaitsWorker = waiting((worker) => worker.emit('request') && once(worker, 'reply'));
