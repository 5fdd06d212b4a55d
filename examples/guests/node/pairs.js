// Correct Redis locks. Each class named Broken... differs from its base class by one mistake.
const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const connect = require('./connect');

const ifOwner = (command) => `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0`;

let redis; // one for each machine, like every variable of a module

class Lock {
  constructor(m) {
    redis ??= connect(m.server);
    this.key = m.key;
    this.lease = m.lease;
  }

  newToken() {
    return randomUUID();
  }

  attempt() {
    return redis.set(this.key, this.token, 'PX', this.lease, 'NX');
  }

  async lock(call) {
    this.token = this.newToken();
    while (!(await this.attempt(call))) await sleep(50, null, { signal: call.signal });
  }

  unlock() {
    return redis.eval(ifOwner("'DEL', KEYS[1]"), 1, this.key, this.token);
  }
}

class BrokenCheckThenDelete extends Lock {
  async unlock() {
    if ((await redis.get(this.key)) === this.token) await redis.del(this.key);
  }
}

class BrokenSeparateExpiry extends Lock {
  async attempt() {
    return (await redis.setnx(this.key, this.token)) && redis.pexpire(this.key, this.lease);
  }
}

class BrokenConstantToken extends Lock {
  newToken() {
    return 'locked';
  }
}

class Deadline extends Lock {
  attempt(call) {
    call.until(performance.now() + 0.98 * this.lease);
    return super.attempt();
  }
}

class BrokenDeadlineFromReply extends Deadline {
  async attempt(call) {
    const acquired = await super.attempt(call);
    call.until(performance.now() + 0.98 * this.lease);
    return acquired;
  }
}

class Watchdog extends Lock {
  static renews = true;
  tellsLoss = true;

  async attempt(call) {
    const began = performance.now();
    if (!(await super.attempt()) || performance.now() - began > this.lease / 2) return false;
    this.hold = { token: this.token, lost: call.lost, released: false };
    this.renew(this.hold, began).catch(call.lost);
    return true;
  }

  alarm(hold, began) {
    return setTimeout(hold.lost, began + 0.9 * this.lease - performance.now());
  }

  async renew(hold, began) {
    for (;;) {
      const alarm = this.alarm(hold, began);
      await sleep(this.lease / 4);
      if (hold.released) return clearTimeout(alarm);
      began = performance.now();
      const renewed = await redis.eval(ifOwner("'PEXPIRE', KEYS[1], ARGV[2]"), 1, this.key, hold.token, this.lease);
      clearTimeout(alarm);
      if (!renewed) return hold.lost();
    }
  }

  unlock() {
    this.hold.released = true;
    return super.unlock();
  }
}

class BrokenWatchdogWithoutAlarm extends Watchdog {
  alarm() {} // only a reply can report the loss
}

const factory = (Class) => Object.assign((m) => new Class(m), { renews: Class.renews ?? false });

module.exports = {
  lock: factory(Lock),
  lockBrokenCheckThenDelete: factory(BrokenCheckThenDelete),
  lockBrokenSeparateExpiry: factory(BrokenSeparateExpiry),
  lockBrokenConstantToken: factory(BrokenConstantToken),
  lockDeadline: factory(Deadline),
  lockBrokenDeadlineFromReply: factory(BrokenDeadlineFromReply),
  lockWatchdog: factory(Watchdog),
  lockBrokenWatchdogWithoutAlarm: factory(BrokenWatchdogWithoutAlarm),
};
