// The identity, output and end of a simulated process.
import { Console } from 'node:console';
import os from 'node:os';
import { Writable } from 'node:stream';
import { encode } from './host.mjs';
import { machine, patch } from './machine.mjs';
import { abort } from './stacks.mjs';

const PROCESSORS = 2; // pools are sized by this number, so it must not depend on the computer
const processor = () => ({ model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } });

const output = new Writable({
  write(chunk, _, done) {
    if (machine.traced) for (const line of String(chunk).trimEnd().split('\n')) machine.send(`log 0 ${encode(line)}`);
    done();
  },
});

function exit(code = 0) {
  const error = Object.assign(new Error(`process.exit(${code})`), { name: '' });
  abort(error, 'exit');
  throw error;
}

/** @param {unknown} error */
function uncaught(error) {
  try {
    if (!machine.events.emit('uncaughtException', error)) abort(error);
  } catch (inListener) {
    abort(inListener);
  }
}

export function install() {
  process.on('uncaughtException', uncaught);
  process.on('unhandledRejection', (error, promise) => {
    if (!machine.events.emit('unhandledRejection', error, promise)) uncaught(error);
  });
  for (const name of /** @type {const} */ (['on', 'once', 'off', 'addListener', 'removeListener'])) {
    patch(process, {
      [name](/** @type {string} */ event, /** @type {() => void} */ listener) {
        machine.events[name](event, listener);
        return process;
      },
    });
  }
  Object.defineProperty(process, 'pid', { get: () => machine.pid });
  patch(process, { ppid: 1, exit, stdout: output, stderr: output });
  patch(os, {
    hostname: () => machine.hostname,
    availableParallelism: () => PROCESSORS,
    cpus: () => Array.from({ length: PROCESSORS }, processor),
  });
  Object.assign(console, new Console(output));
}
