// Timers and immediates on the machine's monotonic clock.
import { AsyncResource } from 'node:async_hooks';
import timers from 'node:timers';
import promises from 'node:timers/promises';
import { promisify } from 'node:util';
import { encode } from './host.mjs';
import { machine, patch, purpose } from './machine.mjs';
import { stackOf } from './stacks.mjs';

/** @typedef {(...args: any[]) => void} Callback */
/** @typedef {'timeout' | 'interval' | 'immediate'} Kind */

/** As an AsyncResource it carries every AsyncLocalStorage over to its callback. */
export class Timer extends AsyncResource {
  #home = machine;
  #id = ++machine.lastId;
  #referenced = true;
  #cleared = false;
  #queue;
  /** An interval starts itself again, with none of the application on the stack. */
  #origin;
  at = 0;
  isForCall = Boolean(purpose.getStore());

  /**
   * @param {Kind} kind
   * @param {Callback} callback
   * @param {unknown[]} args
   */
  constructor(kind, callback, milliseconds = 1, args = []) {
    super('SimulatedTimer');
    if (typeof callback !== 'function') throw new TypeError('The "callback" argument must be a function');
    this.#queue = kind === 'immediate' ? machine.immediates : machine.timers;
    this.repeats = kind === 'interval';
    this.#origin = this.repeats ? new Error() : undefined;
    this.callback = callback;
    this.args = args;
    this.span = 1000 * (milliseconds >= 1 && milliseconds < 2 ** 31 ? Math.trunc(milliseconds) : 1);
    this.refresh();
  }

  refresh() {
    if (machine.locates) machine.send(`from 0  ${encode(stackOf(this.#origin ?? new Error()))}`);
    this.#queue.delete(this);
    this.at = this.#home.monotonic + this.span;
    if (!this.#cleared) this.#queue.add(this);
    return this;
  }

  close() {
    this.#cleared = true;
    this.#queue.delete(this);
    return this;
  }

  fire() {
    if (this.repeats) this.refresh();
    else this.#queue.delete(this);
    this.runInAsyncScope(this.callback, this, ...this.args);
  }

  ref() {
    this.#referenced = true;
    return this;
  }

  unref() {
    this.#referenced = false;
    return this;
  }

  hasRef() {
    return this.#referenced;
  }

  [Symbol.toPrimitive]() {
    return this.#id;
  }
}

export function earliest() {
  let first;
  for (const timer of machine.timers) if (!first || timer.at < first.at) first = timer;
  return first;
}

/**
 * When the last timer fires that is due by a limit, or 0.
 * @param {number} limit
 * @param {boolean} onlyNew leaves out the machine's routines, such as a heartbeat
 */
export function latest(limit, onlyNew) {
  const isRoutine = (/** @type {Timer} */ timer) => !timer.isForCall && machine.routines?.has(timer.span);
  const due = [...machine.timers].filter((timer) => timer.at <= limit && !(onlyNew && isRoutine(timer)));
  return Math.max(0, ...due.map((timer) => timer.at));
}

/** @param {unknown} timer a Timer or its number */
function clear(timer) {
  if (timer instanceof Timer) timer.close();
  else if (timer) [...machine.timers].find((t) => Number(t) === Number(timer))?.close();
}

/**
 * @param {Kind} kind
 * @param {number} [milliseconds]
 * @param {unknown} [value]
 * @param {{signal?: AbortSignal}} options
 */
function wait(kind, milliseconds, value, { signal } = {}) {
  return new Promise((resolve, reject) => {
    const abort = () => {
      timer.close();
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    const finish = () => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    };
    const timer = new Timer(kind, finish, milliseconds);
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

const sleep = wait.bind(null, 'timeout');
const pause = wait.bind(null, 'immediate', 0);

async function* ticks(milliseconds = 1, value = undefined, options = {}) {
  for (let due = performance.now() + milliseconds; ; due += milliseconds) {
    yield await sleep(Math.ceil(due - performance.now()), value, options);
  }
}

/** @param {number} milliseconds */
function timeout(milliseconds) {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  new Timer('timeout', abort, milliseconds);
  return controller.signal;
}

export function install() {
  /** @type {Record<string, (callback: Callback, ...args: any[]) => Timer>} */
  const starters = {
    setTimeout: (callback, milliseconds, ...args) => new Timer('timeout', callback, milliseconds, args),
    setInterval: (callback, milliseconds, ...args) => new Timer('interval', callback, milliseconds, args),
    setImmediate: (callback, ...args) => new Timer('immediate', callback, 0, args),
  };
  patch(starters.setTimeout, { [promisify.custom]: sleep });
  patch(starters.setImmediate, { [promisify.custom]: pause });
  for (const target of [globalThis, timers]) {
    patch(target, { ...starters, clearTimeout: clear, clearInterval: clear, clearImmediate: clear });
  }
  patch(promises, { setTimeout: sleep, setImmediate: pause, setInterval: ticks });
  patch(promises.scheduler, { wait: (span = 1, options = {}) => sleep(span, undefined, options), yield: pause });
  patch(AbortSignal, { timeout });
}
