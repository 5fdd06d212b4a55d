// The state of the simulated machines.
import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { EventEmitter } from 'node:events';
import * as host from './host.mjs';

/**
 * The number of the call that the running code works for.
 * @type {AsyncLocalStorage<number>}
 */
export const purpose = new AsyncLocalStorage();

/** A seeded stream of bytes. */
export class Entropy {
  #pool = Buffer.alloc(0);
  #refills = 0;
  /** In bytes. */
  drawn = 0;

  /** @param {string} seed */
  constructor(seed) {
    this.seed = seed;
  }

  /** @param {number} size */
  bytes(size) {
    if (this.#pool.length < size) {
      const hash = createHash('shake128', { outputLength: size + 1024 });
      this.#pool = hash.update(`${this.seed}/${this.#refills++}`).digest();
    }
    this.drawn += size;
    const drawn = this.#pool.subarray(0, size);
    this.#pool = this.#pool.subarray(size);
    return drawn;
  }
}

/** One process on a client machine. Times are in microseconds. */
export class Machine {
  monotonic = 0;
  wall = 0;
  lastId = 0;
  lease = 0;
  /** A loop has polled its clock. */
  hasPolled = false;
  /** The user's file has been loaded. */
  hasLoaded = false;
  /** The host wants to know who starts its timers. */
  locates = false;
  /** The host wants to know whether its job calls its own invariant. */
  observes = false;
  /** It runs a leader loop. */
  leads = false;
  /** Where the lock last called its client library. */
  site = '';
  /** The listeners of its process object. */
  events = new EventEmitter();
  /** @type {Set<import('./timers.mjs').Timer>} */
  timers = new Set();
  /** @type {Set<import('./timers.mjs').Timer>} */
  immediates = new Set();
  /** @type {Set<number> | undefined} The spans of the timers that were running at its first call. */
  routines;
  /** @type {Map<number, import('./network.mjs').Socket>} */
  sockets = new Map();
  /** @type {Set<number>} The descriptors that it has opened asynchronously. */
  files = new Set();
  /** @type {Map<number, any>} */
  handles = new Map();
  /** @type {Map<number, (why: string) => void>} */
  cancels = new Map();
  /** @type {Record<string, unknown>} What it added to globalThis, while another machine runs. */
  globals = {};

  constructor(seed = '', name = '', pid = '0', traced = '0', hostname = '', ip = '', mac = '', timeServer = '') {
    this.entropy = new Entropy(seed);
    this.name = name;
    this.hostname = hostname;
    this.ip = ip;
    this.mac = mac;
    this.timeServer = timeServer;
    this.pid = Number(pid);
    this.traced = traced === '1';
  }

  /** @param {string} action */
  send(action) {
    if (this === machine) host.send(action);
  }
}

/** The machine whose step this is. */
export let machine = new Machine();

/**
 * Makes a variable that has one value for each machine. The result reads that of the running machine.
 * @template T
 * @param {() => T} create
 */
export function local(create) {
  /** @type {WeakMap<Machine, T>} */
  const values = new WeakMap();
  return () => {
    if (!values.has(machine)) values.set(machine, create());
    return /** @type {T} */ (values.get(machine));
  };
}

const sharedGlobals = new Set(Object.keys(globalThis));

/** @param {Machine} next */
export function switchTo(next) {
  if (next === machine) return;
  machine.globals = {};
  for (const name of Object.keys(globalThis)) {
    if (sharedGlobals.has(name)) continue;
    machine.globals[name] = Reflect.get(globalThis, name);
    Reflect.deleteProperty(globalThis, name);
  }
  Object.assign(globalThis, next.globals);
  machine = next;
}

/**
 * Runs code with other random numbers, and leaves the machine's own as they are.
 * @template T
 * @param {string} seed
 * @param {() => T} run
 */
export function drawingFrom(seed, run) {
  const { entropy } = machine;
  machine.entropy = new Entropy(seed);
  try {
    return run();
  } finally {
    machine.entropy = entropy;
  }
}

/**
 * Loads code for all machines. What it draws must not depend on the run that needs it first, nor change that run.
 * @template T
 * @param {() => T} load
 */
export function forAllMachines(load) {
  const before = Object.keys(globalThis);
  try {
    return drawingFrom('shared', load);
  } finally {
    for (const name of Object.keys(globalThis)) if (!before.includes(name)) sharedGlobals.add(name);
  }
}

/**
 * Replaces properties, also read-only ones.
 * @param {object} target
 * @param {Record<PropertyKey, unknown>} replacements
 */
export function patch(target, replacements) {
  for (const name of Reflect.ownKeys(replacements)) {
    Object.defineProperty(target, name, { value: replacements[name], writable: true });
  }
}
