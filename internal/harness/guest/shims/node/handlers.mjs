// The entry points and the invariant of a job.
import { wasCalled } from './callcount.mjs';
import { isDefect, report, textOf } from './errors.mjs';
import { encode } from './host.mjs';
import { machine, purpose } from './machine.mjs';
import { reportingReads } from './reads.mjs';
import { refusal, stackOf } from './stacks.mjs';

/** @param {() => unknown} invariant */
async function holds(invariant) {
  try {
    const result = await invariant();
    if (result !== undefined && typeof result !== 'boolean') machine.send(`value 0 ${encode(typeof result)}`);
    return result !== false;
  } catch (/** @type {any} */ error) {
    // The values that node:assert has compared come after the first line.
    if (error?.name === 'AssertionError') error.message = error.message.replace(/\s+/g, ' ').trim();
    else if (isDefect(error)) refusal(`the invariant has a programming error: ${textOf(error)}`, stackOf(error));
    report(purpose.getStore() ?? 0, error);
    return false;
  }
}

/**
 * @param {Function | undefined} invariant
 * @param {unknown[]} args
 */
function evaluate(invariant, ...args) {
  try {
    return invariant?.(...args);
  } finally {
    if (invariant && machine.observes) wasCalled(invariant); // so that this call does not count as the job's
  }
}

/**
 * Tells the host if a call of the job uses the invariant.
 * @param {(call: {signal: AbortSignal}) => Promise<void>} call
 * @param {Function} invariant
 */
function observed(call, invariant) {
  return (/** @type {{signal: AbortSignal}} */ options) =>
    call(options).finally(() => wasCalled(invariant) && machine.send('called 0'));
}

/**
 * Makes the methods that the event "call" names, or says why it cannot.
 * @param {any} application what the exported function has returned
 * @param {{calls?: [string, ...unknown[]][], invariant?: Function}} options
 * @param {object} m
 * @returns {object | string}
 */
export function methodsOf(application, { calls = [], invariant }, m) {
  const entry = (/** @type {string} */ name) =>
    name === 'run' && typeof application === 'function' ? application : application?.[name]?.bind?.(application);
  const missing = calls.find(([name]) => !entry(name));
  if (missing) return `must return an object with the method ${missing[0]}, which calls names`;
  if (calls.length === 0 && !entry('run')) {
    return 'must return the function that calls the application, as in "return () => nightly(m.work)"';
  }
  if (!invariant && typeof application !== 'function' && entry('invariant')) {
    return 'returns an invariant that is not declared: add the option "invariant: (m, app) => app.invariant()"';
  }
  /** @param {[string, ...unknown[]]} call */
  function method([name, ...inputs]) {
    const call = async (/** @type {{signal: AbortSignal}} */ { signal }) => void (await entry(name)(...inputs, { signal }));
    return machine.observes && invariant ? observed(call, invariant) : call;
  }
  return {
    run: method(['run']),
    lead: method(['run']),
    invariant: () => reportingReads(() => holds(() => evaluate(invariant, m, application))),
    ...Object.fromEntries(calls.map((call, index) => [`run:${index}`, method(call)])),
  };
}
