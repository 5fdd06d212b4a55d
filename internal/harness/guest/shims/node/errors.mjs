// Reports the application's errors.
import { basename } from 'node:path';
import { inspect } from 'node:util';
import { encode } from './host.mjs';
import { machine } from './machine.mjs';
import { format, framesOf, isOwn, loadErrors, NativeAddonError, origins, refusal, stackOf } from './stacks.mjs';

// What these say is wrong with the code, like a panic in Go. Any other exception is the error result of a call.
const DEFECTS = ['AssertionError', 'RangeError', 'ReferenceError', 'SyntaxError', 'TypeError'];
const MOST_CAUSES = 3;

/** @type {WeakSet<object>} The errors that picklock itself throws at the application. */
export const expected = new WeakSet();

/** @type {WeakMap<object, Promise<unknown>>} The errors of unhandled rejections. */
const rejections = new WeakMap();

/**
 * An error and its causes, each once.
 * @param {any} error
 */
function chainOf(error) {
  const chain = new Set([error]);
  for (const link of chain) {
    const cause = link?.cause ?? (link instanceof AggregateError ? link.errors[0] : undefined);
    if (cause !== undefined) chain.add(cause);
  }
  return [...chain];
}

/** Anything can be thrown, also what String refuses. */
export function textOf(/** @type {unknown} */ error) {
  try {
    return String(error);
  } catch {
    return inspect(error);
  }
}

function headline(/** @type {unknown} */ error) {
  if (!(error instanceof Error)) return `Uncaught: ${inspect(error, { breakLength: Infinity, depth: 1 })}`.split('\n')[0];
  const text = textOf(error).replace(/: \s+/, ': ').split('\n')[0];
  return text.replace(/^Error\b/, () => error.constructor.name || 'Error'); // few subclasses set a name
}

function describeCause(/** @type {unknown} */ cause) {
  const frame = framesOf(cause).find(isOwn);
  return `; caused by ${headline(cause).replace(/^Uncaught: /, '')}${frame ? ` (${basename(frame.file)}:${frame.line})` : ''}`;
}

/**
 * The text and the stack of an action. A client makes its errors far from the application's code; the rejected promise
 * then has the line.
 * @param {any} error
 */
function fieldsOf(error) {
  const promise = rejections.get(error);
  const causes = chainOf(error).slice(1, 1 + MOST_CAUSES).map(describeCause);
  const frames = framesOf(error);
  const cited = [frames, promise && origins.get(promise)?.filter(isOwn)].find((stack) => stack?.some(isOwn)) ?? frames;
  const command = error?.name === 'ReplyError' && error.command?.name; // of ioredis
  const notes = [command ? ` (reply to ${command.toUpperCase()})` : '', promise ? ' (unhandled rejection)' : ''];
  return `${encode([headline(error), ...notes, ...causes].join(''))} ${encode(format(cited))}`;
}

/**
 * Returns the uncaught error that Node makes of an unhandled rejection.
 * @param {any} reason
 * @param {Promise<unknown>} promise
 */
export function noteRejection(reason, promise) {
  const error = reason?.stack ? reason : Object.assign(new Error(inspect(reason)), { code: 'ERR_UNHANDLED_REJECTION' });
  rejections.set(error, promise);
  return error;
}

const nativeCause = (/** @type {unknown} */ error) => chainOf(error).find((link) => link instanceof NativeAddonError);

/**
 * Whether an error ends the run.
 * @param {any} error
 */
export function isDefect(error) {
  if (nativeCause(error)) return true;
  return DEFECTS.includes(error?.name) && framesOf(error).slice(0, 1).every(isOwn);
}

/**
 * Reports a programming error that is not known as a defect, since a client library has raised it.
 * @param {any} error
 */
export function noteMisuse(error) {
  if (DEFECTS.includes(error?.name)) machine.send(`misused 0 ${fieldsOf(error)}`);
}

/**
 * Ends the run with a failure of the lock's code.
 * @param {any} error
 */
export function abort(error, kind = error?.name === 'AssertionError' ? 'assertion' : 'panic') {
  const native = nativeCause(error);
  if (native) {
    refusal(native.message, stackOf(native));
    return;
  }
  if (loadErrors.has(error)) {
    const remedy = 'correct that, or set up what the module needs before the import';
    machine.send(`unloaded 0 ${encode(`${headline(error)}; ${remedy}`)} ${encode(stackOf(error))}`);
  }
  machine.send(`abort 0 ${kind} ${fieldsOf(error)}`);
}

/**
 * Reports an error that does not end the run.
 * @param {number} call 0 for the background
 * @param {unknown} error
 */
export function report(call, error) {
  if (!chainOf(error).some((link) => expected.has(link))) machine.send(`raised ${call} ${fieldsOf(error)}`);
}
