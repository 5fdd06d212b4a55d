// The pipes to picklock.
import { readSync, writeSync } from 'node:fs';

const buffer = Buffer.alloc(1 << 16);
/** In characters, for one step. */
const MOST_OUTPUT = 1 << 16;
let actions = '';
let printed = 0;

/** Ends this process. process.exit would wait for the thread that reads standard input. */
export const die = process.kill.bind(process, process.pid, 'SIGKILL');

export const encode = (/** @type {string} */ text) => Buffer.from(text).toString('hex');
export const decode = (/** @type {string} */ field) => Buffer.from(field, 'hex').toString();

/** @param {string} action */
export function send(action) {
  actions += action + '\n';
  if (actions.length > buffer.length) flush(); // the host ends a step that sends too much
}

function flush() {
  while (actions) actions = actions.slice(writeSync(4, actions));
}

/** @param {string} line of the program's output */
export function log(line) {
  if (printed > MOST_OUTPUT) return;
  send(`log 0 ${encode(line.slice(0, MOST_OUTPUT - printed))}`);
  printed += line.length + 1;
  if (printed > MOST_OUTPUT) send(`log 0 ${encode('(further output omitted)')}`);
}

/**
 * Ends a step.
 * @param {number} wakeAt
 */
export function idle(wakeAt) {
  send(`idle ${wakeAt}`);
  flush();
  printed = 0;
}

/** @param {string} action that the host answers within the step */
export function ask(action) {
  send(action);
  flush();
  return receive()[0];
}

export function receive() {
  let line = '';
  while (!line.endsWith('\n')) {
    const length = readSync(3, buffer, 0, buffer.length, null);
    if (length === 0) die();
    line += buffer.toString('latin1', 0, length);
  }
  return line.slice(0, -1).split(' ');
}
