// Jobs and leader loops: their construction, and the stand-ins for the application's work and duty.
import { failConstruction, finish, machineOf } from './calls.mjs';
import { optionsOf } from './declarations.mjs';
import * as disk from './disk.mjs';
import { expected } from './errors.mjs';
import { methodsOf } from './handlers.mjs';
import { decode, encode } from './host.mjs';
import { local, machine, purpose } from './machine.mjs';
import * as modules from './modules.mjs';
import { refusal, stackOf, tracedSite } from './stacks.mjs';
import { newStore } from './store.mjs';

/** @type {() => Map<number, (result: string) => void>} Ends each piece of work that is under way. */
const entries = local(() => new Map());

/** @param {string[]} patterns */
function lockKeys(...patterns) {
  if (patterns.length === 0 || patterns.some((pattern) => typeof pattern !== 'string')) {
    refusal("m.lockKeys wants strings, as in m.lockKeys('lock:*')", '');
    return;
  }
  for (const pattern of patterns) machine.send(`lockkey 0 ${encode(pattern)}`);
}

/**
 * Does the work with its signal: an argument, or the property signal of one.
 * @param {any[]} args
 * @param {unknown} stops that option of the job
 * @returns {Promise<void>}
 */
function workWith(args, stops) {
  const signal = args.flatMap((arg) => [arg, arg?.signal]).find((value) => value instanceof AbortSignal);
  if (stops) return work(signal);
  const done = work();
  if (signal && stops === undefined) {
    const report = () => machine.send('ignored 0');
    const forget = () => signal.removeEventListener('abort', report);
    if (signal.aborted) report();
    signal.addEventListener('abort', report);
    return done.finally(forget);
  }
  return done;
}

/**
 * @param {AbortSignal} [signal]
 * @returns {Promise<void>}
 */
function work(signal) {
  if (signal?.aborted) return Promise.reject(signal.reason);
  const id = ++machine.lastId;
  const failure = Object.assign(new Error('the work has failed'), { name: 'WorkError' }); // here it has the caller's stack
  expected.add(failure);
  machine.send(`work ${id} ${purpose.getStore() ?? 0} ${tracedSite()}`);
  return new Promise((resolve, reject) => {
    const leave = () => {
      entries().delete(id);
      machine.send(`leave ${id}`);
      reject(signal?.reason);
    };
    signal?.addEventListener('abort', leave, { once: true });
    entries().set(id, (result) => {
      entries().delete(id);
      signal?.removeEventListener('abort', leave);
      if (result === 'ok') resolve();
      else reject(failure);
    });
  });
}

/**
 * Takes the event "worked".
 * @param {number} id
 * @param {string} result
 */
export const endWork = (id, result) => entries().get(id)?.(result);

/**
 * @param {number} id
 * @param {string[]} fields
 */
export async function construct(id, [encoded, ...fields]) {
  const name = decode(encoded);
  disk.isolate();
  try {
    const exports = await modules.main();
    const options = optionsOf(exports, name);
    const m = {
      ...machineOf(fields),
      work: (/** @type {unknown[]} */ ...args) => workWith(args, options.stops),
      duty: async () => machine.send(`duty 0 ${tracedSite()}`),
      store: newStore(),
      lockKeys,
    };
    const { request } = m;
    const handle = methodsOf(await exports[name](m), options, m);
    if (typeof handle === 'string') {
      refusal(`${name} ${handle}`, '');
      return;
    }
    machine.handles.set(id, { handle, request });
    finish(id, 'ok');
  } catch (/** @type {any} */ error) {
    if (/MODULE_NOT_FOUND$/.test(error?.code)) refusal(error.message.split('\n')[0], stackOf(error));
    else failConstruction(id, error);
  }
}
