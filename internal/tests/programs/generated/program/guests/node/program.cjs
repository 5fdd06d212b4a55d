// The Go program, for the portable words. A generated file passes the point and declares the options.
const { randomUUID } = require('node:crypto');
const { setTimeout } = require('node:timers/promises');
const { Redis } = require('ioredis');
const { Surroundings } = require('./surroundings.cjs');

const ACQUIRE = `if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`;
const RENEW = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0";
const RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

/** @typedef {{ signal: AbortSignal }} Call */
/** @typedef {() => Promise<unknown>} Body */

/** Resolves to whether the signal is still live afterwards. */
const sleep = (/** @type {number} */ ms, /** @type {AbortSignal} */ signal) =>
  setTimeout(ms, true, { signal }).catch(() => false);

const jitter = (/** @type {number} */ ms) => (ms * (1 + Math.random())) / 2;

class Process {
  /**
   * @param {import('picklock').Machine} m
   * @param {string} point
   * @param {number} lease
   */
  constructor(m, point, lease) {
    this.words = new Set(point.split('.'));
    this.machine = m.name;
    this.lease = lease;
    // A request that has timed out must not be sent again later, so there is no queue.
    const options = { socketTimeout: 2000, maxRetriesPerRequest: 0, autoResendUnfulfilledCommands: false };
    this.db = new Redis(m.url, { ...options, connectTimeout: 2000 }).on('error', () => {});
    this.around = new Surroundings(this.db, this.words, m.name, lease);
  }

  has(/** @type {string[]} */ ...words) {
    return words.some((word) => this.words.has(word));
  }

  /**
   * @param {string} suffix
   * @param {AbortSignal} signal
   * @param {Body} work
   * @param {Body} prepare says whether the work is to be done
   */
  async locked(suffix, signal, work, prepare = async () => true) {
    const outer = new Hold(this, `billing${suffix}`, this.lease * (this.has('twoleases') ? 4 : 1));
    const section = async () => {
      if (!(await prepare())) return;
      await this.around.afterAcquire(outer.key);
      try {
        await work();
      } finally {
        await this.around.beforeRelease(outer.key);
      }
    };
    const nested = () => this.holding(new Hold(this, `ledger${suffix}`, this.lease), 0, signal, section);
    await this.holding(outer, this.has('poll') ? 1.2 * this.lease : 0, signal, this.has('nested') ? nested : section);
  }

  /**
   * @param {Hold} hold
   * @param {number} patience
   * @param {AbortSignal} signal
   * @param {Body} body
   */
  async holding(hold, patience, signal, body) {
    if (!(await hold.acquire(patience, patience / 12, signal)) && !this.has('bug-ignorerefusal')) {
      await this.around.refused();
    } else if (this.has('bug-earlyrelease')) {
      await hold.releaseQuietly();
      await body();
    } else if (this.has('bug-keeponerror')) {
      await body();
      await hold.releaseQuietly();
    } else {
      try {
        await body();
      } finally {
        await hold.releaseQuietly();
      }
    }
  }
}

/** One acquire of a key, and the hold that follows. */
class Hold {
  /**
   * @param {Process} app
   * @param {string} name
   * @param {number} lease
   */
  constructor(app, name, lease) {
    this.app = app;
    this.key = app.has('bug-hostkey') ? `lock:${name}:${app.machine}` : `lock:${name}`;
    this.lease = lease;
    this.token = '';
    this.until = 0;
  }

  async attempt() {
    this.token = randomUUID();
    this.until = performance.now() + 0.9 * this.lease;
    try {
      return Boolean(await this.take());
    } catch (error) {
      if (this.app.has('failsopen', 'bug-erroracquire')) return true;
      throw error;
    }
  }

  async take() {
    const { app, key, token, lease } = this;
    if (app.has('bug-getset')) return !(await app.db.exists(key)) && (await app.db.set(key, token, 'PX', lease));
    if (app.has('bug-nottl')) return await app.db.setnx(key, token);
    if (app.has('bug-setnxexpire')) return (await app.db.setnx(key, token)) && (await app.db.pexpire(key, lease));
    if (app.has('lua')) return await app.db.eval(ACQUIRE, 1, key, token, lease);
    return await app.db.set(key, token, 'PX', lease, 'NX');
  }

  /**
   * @param {number} patience
   * @param {number} pause
   * @param {AbortSignal} signal
   */
  async acquire(patience, pause, signal) {
    const end = performance.now() + patience;
    while (!(await this.attempt())) {
      if (performance.now() >= end || !(await sleep(jitter(pause), signal))) return false;
    }
    return true;
  }

  async renew() {
    const sent = performance.now();
    const owns = await this.app.db.eval(RENEW, 1, this.key, this.token, this.lease);
    if (!owns && !this.app.has('bug-neverstepdown')) return false;
    this.until = sent + 0.9 * this.lease;
    return true;
  }

  async release() {
    const { app, key, token } = this;
    if (!app.has('bug-plaindel', 'bug-getdel')) await app.db.eval(RELEASE, 1, key, token);
    else if (app.has('bug-plaindel') || (await app.db.get(key)) === token) await app.db.del(key);
  }

  async releaseQuietly() {
    await this.release().catch(() => {});
  }
}

/** @typedef {(m: import('picklock').JobMachine, point: string, lease: number) => unknown} Application */

/** @type {Application} */
exports.job = (m, point, lease) => {
  const app = new Process(m, point, lease);
  return async (/** @type {Call} */ { signal }) => {
    let worked = false;
    await app.around.beforeLock();
    await app.locked('', signal, async () => {
      await m.work();
      worked = true;
    });
    if (worked) await app.around.afterRelease();
  };
};

/** @type {Application} */
exports.handler = (m, point, lease) => {
  const app = new Process(m, point, lease);
  const once = app.has('once');
  const get = async (/** @type {string} */ key) => Number(await (app.has('receipt') ? app.db.get(key) : m.store.get(key, 0)));
  const put = async (/** @type {string} */ key, /** @type {number} */ value) =>
    await (app.has('receipt') ? app.db.set(key, value, 'EX', 90 * 86_400) : m.store.put(key, value));
  return {
    async pay(/** @type {string} */ order, /** @type {Call} */ { signal }) {
      const key = `${once ? 'done' : 'balance'}:${order}`;
      let value = 0;
      let worked = false;
      const read = async () => {
        value = await get(key);
        return !(once && value);
      };
      const prepare = async () => {
        const wanted = app.has('bug-readfirst', 'bug-norecheck') || (await read());
        if (wanted && app.has('mark')) await put(key, 1);
        return wanted;
      };
      const write = async () => {
        if (!app.has('mark')) await put(key, value + 1);
        await m.store.update(`charges:${order}`, (n) => n + 1, 0);
      };
      const work = async () => {
        await m.work();
        worked = true;
        if (!app.has('bug-writelast')) await write();
      };
      await app.around.beforeLock();
      if (app.has('once', 'bug-readfirst') && !(await read())) return;
      await app.locked(`:${order}`, signal, work, prepare);
      if (!worked) return;
      if (app.has('bug-writelast')) await write();
      await app.around.afterRelease();
    },
    async invariant() {
      for (const order of ['order-1', 'order-2']) {
        const charges = await m.store.get(`charges:${order}`, 0);
        if (once ? charges > 1 : charges !== (await m.store.get(`balance:${order}`, 0))) return false;
      }
      return true;
    },
  };
};

/** @type {Application} */
exports.loop = (m, point, lease) => {
  const app = new Process(m, point, lease);
  const lead = async (/** @type {Hold} */ hold, /** @type {AbortSignal} */ signal) => {
    while (performance.now() < hold.until && !signal.aborted) {
      m.duty();
      try {
        if (!(await sleep(lease / 5, signal)) || !(await hold.renew())) return;
      } catch (error) {
        if (app.has('bug-exitonerror')) throw error;
      }
    }
  };
  const campaign = async (/** @type {Hold} */ hold, /** @type {AbortSignal} */ signal) => {
    if (!(await hold.attempt())) return await app.around.refused();
    await app.around.afterAcquire(hold.key);
    try {
      await lead(hold, signal);
    } finally {
      await app.around.beforeRelease(hold.key);
      await hold.releaseQuietly();
      await app.around.afterRelease();
    }
  };
  return async (/** @type {Call} */ { signal }) => {
    do {
      await app.around.beforeLock();
      try {
        await campaign(new Hold(app, 'leader', lease), signal);
      } catch {
        if (app.has('bug-exitonerror')) return;
      }
    } while (await sleep(lease / 4, signal));
  };
};

/** @type {(m: import('picklock').Machine, point: string, lease: number) => unknown} */
exports.lock = (m, point, lease) => {
  const app = new Process(m, point, lease);
  const hold = new Hold(app, `mutex:${m.key}`, m.lease);
  return {
    async lock(/** @type {import('picklock').Call} */ call) {
      await app.around.beforeLock();
      if (!(await hold.acquire(call.wait, 100, call.signal))) {
        await app.around.refused();
        return false;
      }
      await app.around.afterAcquire(hold.key);
      call.until(hold.until);
      return true;
    },
    async unlock() {
      await app.around.beforeRelease(hold.key);
      await hold.release();
      await app.around.afterRelease();
    },
  };
};
