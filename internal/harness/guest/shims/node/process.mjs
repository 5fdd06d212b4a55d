// The identity, output and end of a simulated process.
import { Console } from 'node:console';
import fs from 'node:fs';
import os from 'node:os';
import { Writable } from 'node:stream';
import { parseEnv } from 'node:util';
import { abort, expected, isDefect, noteRejection, report } from './errors.mjs';
import { log } from './host.mjs';
import { local, machine, patch } from './machine.mjs';

const PROCESSORS = 2; // pools are sized by this number, so it must not depend on the computer
const SHIM_FRAMES = 10; // they must not push the application's frames out of a stack
const processor = () => ({ model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } });

const output = new Writable({
  write(chunk, _, done) {
    if (machine.traced) for (const line of String(chunk).trimEnd().split('\n')) log(line);
    done();
  },
});

function exit(code = 0) {
  const error = Object.assign(new Error(`process.exit(${code})`), { name: '' });
  expected.add(error);
  abort(error, 'exit');
  throw error;
}

/** @param {unknown} error */
function uncaught(error) {
  try {
    if (machine.events.emit('uncaughtException', error)) return;
    // A leader loop may leave an error to its supervisor.
    const exits = machine.leads && !isDefect(error);
    if (exits) report(0, error);
    abort(error, exits ? 'exit' : undefined);
  } catch (inListener) {
    abort(inListener);
  }
}

/** Shared packages keep a reference to process.env, so it is one object that shows the running machine's variables. */
function isolateEnvironment() {
  const first = { ...process.env };
  const own = local(() => ({ ...first }));
  const env = new Proxy(first, {
    get: (_, name) => Reflect.get(own(), name),
    set: (_, name, value) => Reflect.set(own(), name, String(value)),
    has: (_, name) => name in own(),
    deleteProperty: (_, name) => Reflect.deleteProperty(own(), name),
    defineProperty: (_, name, descriptor) => Reflect.defineProperty(own(), name, descriptor),
    ownKeys: () => Reflect.ownKeys(own()),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(own(), name),
  });
  Object.defineProperty(process, 'env', {
    get: () => env,
    set(variables) {
      const copy = { ...variables };
      for (const name of Object.keys(env)) delete env[name];
      Object.assign(env, copy);
    },
  });
}

function loadEnvFile(path = '.env') {
  for (const [name, value] of Object.entries(parseEnv(fs.readFileSync(path, 'utf8')))) process.env[name] ??= value;
}

export function install() {
  Error.stackTraceLimit += SHIM_FRAMES;
  isolateEnvironment();
  process.on('uncaughtException', uncaught);
  process.on('unhandledRejection', (error, promise) => {
    if (!machine.events.emit('unhandledRejection', error, promise)) uncaught(noteRejection(error, promise));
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
  patch(process, { ppid: 1, exit, loadEnvFile, stdout: Object.assign(output, { fd: 1 }), stderr: output });
  patch(os, {
    hostname: () => machine.hostname,
    availableParallelism: () => PROCESSORS,
    cpus: () => Array.from({ length: PROCESSORS }, processor),
  });
  Object.assign(console, new Console(output));
}
