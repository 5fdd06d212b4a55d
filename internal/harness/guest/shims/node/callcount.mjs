// Finds out whether the application calls one of its functions. Calls within a module cannot be intercepted, so this
// uses the call counts of V8. They slow the guest down, which is why only one that has been told to observe has them.
import { createRequire } from 'node:module';

/** @type {import('node:inspector').Session | undefined} */
let session;

export function start() {
  if (session) return;
  /** @type {typeof import('node:inspector')} */
  const { Session } = createRequire(import.meta.url)('node:inspector');
  session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: true });
}

/**
 * Reports whether a function was called since the last question. V8 identifies it by its name and its length.
 * @param {Function} target
 */
export function wasCalled(target) {
  const { length } = Function.prototype.toString.call(target);
  let called = false;
  // In its own thread, a session answers at once.
  session?.post('Profiler.takePreciseCoverage', (error, coverage) => {
    called = !error && coverage.result.flatMap((script) => script.functions).some(
      ({ functionName, ranges: [whole] }) =>
        functionName.endsWith(target.name) && whole.count > 0 && whole.endOffset - whole.startOffset === length,
    );
  });
  return called;
}
