// TCP client sockets.
import dns from 'node:dns';
import net from 'node:net';
import os from 'node:os';
import { Duplex } from 'node:stream';
import tls from 'node:tls';
import { optionsOf, validate, validateTimeout, ZOOKEEPER_PORT } from './addresses.mjs';
import { encode } from './host.mjs';
import { machine, patch, purpose } from './machine.mjs';
import { Awaited } from './replies.mjs';
import { advice, here, refusal, site, unsupported } from './stacks.mjs';
import { Timer } from './timers.mjs';

/** @typedef {(error?: Error | null) => void} Done */

/** @type {Record<string, string>} */
const CODES = { refused: 'ECONNREFUSED', reset: 'ECONNRESET', timeout: 'ETIMEDOUT' };

const SERVER_PORTS = [ZOOKEEPER_PORT, 6379, 26379];

// In seconds. Node sends ten probes, one a second; without a delay of its own it leaves that of Linux.
const PROBING = 10;
const DEFAULT_IDLE = 7200;

/** Stands in for net.Socket. */
export class Socket extends Duplex {
  #home = machine;
  #id = ++machine.lastId;
  #keepAlive = 0;
  /** @type {Timer | undefined} */
  #inactivity;
  /** @type {Awaited | undefined} */
  #awaited;
  /** The call that has asked to connect. */
  #dialer = 0;
  /** @type {{send: () => void, done: Done} | undefined} A write that waits for the connection. */
  #early;
  connecting = false;
  pending = true;
  localAddress = machine.ip;

  /** @param {{signal?: AbortSignal, timeout?: number, keepAlive?: boolean, keepAliveInitialDelay?: number}} options */
  constructor({ signal, timeout, keepAlive, keepAliveInitialDelay } = {}) {
    super({ allowHalfOpen: false, signal });
    this.setTimeout(timeout).setKeepAlive(keepAlive, keepAliveInitialDelay);
  }

  /** @param {any[]} args (options) or (port, host), and a listener */
  connect(...args) {
    if (typeof args.at(-1) === 'function') this.once('connect', args.at(-1));
    const options = optionsOf(args);
    validate(options);
    const { port = 0, path } = options;
    const host = String(options.host || 'localhost');
    if (path) throw unsupported('a Unix socket');
    if (this.#awaited && !this.destroyed) throw unsupported('connecting a socket that has not been closed');
    if (this.destroyed) this.#reuse();
    this.remoteAddress = host;
    this.remotePort = Number(port);
    this.#awaited = new Awaited(this.remotePort);
    this.#dialer = purpose.getStore() ?? 0;
    this.connecting = true;
    this.#home.sockets.set(this.#id, this);
    if (!SERVER_PORTS.includes(this.remotePort)) this.#home.send(`from 0 ${encode(advice())} ${encode(here())}`);
    this.#home.send(`dial ${this.#id} ${encode(host)} ${this.remotePort}`);
    this.#home.send(`keepalive ${this.#id} ${this.#keepAlive}`);
    return this;
  }

  /** Makes a closed socket new, as Node's own does. To the host it is another connection. */
  #reuse() {
    if (this.#early) {
      this.off('connect', this.#early.send);
      const code = 'ERR_SOCKET_CLOSED_BEFORE_CONNECTION';
      this.#early.done(Object.assign(new Error('Socket closed before the connection was established'), { code }));
      this.#early = undefined;
    }
    this.#home.sockets.delete(this.#id);
    this.#id = ++this.#home.lastId;
    this.pending = true;
    /** @type {any} */ (this)._undestroy();
    this.once('connect', () => this.read(0));
  }

  /**
   * Runs the listeners of an event for the call that has caused it. After its return, they work in the background.
   * @param {number} call
   * @param {() => unknown} emit
   */
  #emitFor(call, emit) {
    if (this.#home.cancels.has(call)) purpose.run(call, emit);
    else emit();
  }

  /**
   * Takes an event of the host.
   * @param {string} verb
   * @param {string} field
   */
  deliver(verb, field) {
    this.#inactivity?.refresh();
    if (verb === 'data') {
      const bytes = Buffer.from(field, 'hex');
      this.#emitFor(this.#awaited?.answered(bytes) ?? 0, () => this.push(bytes));
    } else if (verb === 'open') {
      this.connecting = this.pending = false;
      this.#emitFor(this.#dialer, () => {
        this.emit('connect');
        this.emit('ready');
      });
    } else if (field === 'eof') {
      this.push(null);
      this.read(0);
    } else {
      const syscall = this.connecting ? 'connect' : 'read';
      this.destroy(Object.assign(new Error(`${syscall} ${CODES[field]}`), { code: CODES[field], syscall }));
    }
  }

  _read() {}

  /** @param {[any, any?, any?]} args */
  write(...args) {
    if (this.#home.traced && (this.destroyed || this.writableEnded)) this.#home.send(`broken ${this.#id}`);
    return super.write(...args);
  }

  /**
   * @param {{chunk: Buffer}[]} chunks
   * @param {Done} done
   */
  _writev(chunks, done) {
    if (this.#home !== machine) {
      throw refusal('two machines use one connection, which a shared package keeps in a global variable');
    }
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    const call = purpose.getStore() ?? 0;
    const action = `write ${this.#id} ${call} ${bytes.toString('hex')} ${machine.traced ? encode(site()) : ''}`;
    const send = () => {
      this.#early = undefined;
      this.#awaited?.wrote(bytes, call);
      machine.send(action);
      this.#inactivity?.refresh();
      done();
    };
    if (!this.pending) return send();
    this.#early = { send, done };
    this.once('connect', send);
  }

  /**
   * The simulator has no half-closed connections, so replies that are still under way are lost.
   * @param {Done} done
   */
  _final(done) {
    this.#home.send(`close ${this.#id}`);
    done();
    this.deliver('closed', 'eof');
  }

  /**
   * @param {Error | null} error
   * @param {Done} done
   */
  _destroy(error, done) {
    this.connecting = false;
    this.#inactivity?.close();
    this.#home.send(`close ${this.#id}`);
    done(error);
  }

  /**
   * @param {string | symbol} event
   * @param {any[]} args
   */
  emit(event, ...args) {
    return event === 'close' ? super.emit(event, Boolean(this.errored)) : super.emit(event, ...args);
  }

  get readyState() {
    return this.connecting ? 'opening' : this.destroyed ? 'closed' : 'open';
  }

  /** @param {() => void} [listener] */
  setTimeout(milliseconds = 0, listener) {
    this.#inactivity?.close();
    this.#inactivity = milliseconds ? new Timer('timeout', () => this.emit('timeout'), milliseconds) : undefined;
    if (!listener) return this;
    return milliseconds ? this.once('timeout', listener) : this.off('timeout', listener);
  }

  setKeepAlive(enable = false, milliseconds = 0) {
    this.#keepAlive = enable ? 1e6 * ((Math.trunc(milliseconds / 1000) || DEFAULT_IDLE) + PROBING) : 0;
    this.#home.send(`keepalive ${this.#id} ${this.#keepAlive}`);
    return this;
  }

  setNoDelay() {
    return this;
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }
}

/** @param {any[]} args */
function connect(...args) {
  const options = optionsOf(args);
  validateTimeout(options.timeout || 0);
  return new Socket(options).connect(...args);
}

/**
 * Stands in for tls.connect. There is no handshake and no encryption.
 * @param {any[]} args a port, a host, options and a listener, each optional
 */
function connectSecurely(...args) {
  const options = { ...optionsOf(args), ...args.slice(1).find((arg) => arg && typeof arg === 'object') };
  const socket = Object.assign(options.socket ?? connect(options), { encrypted: true, authorized: true });
  if (typeof args.at(-1) === 'function') socket.once('secureConnect', args.at(-1));
  const secure = () => socket.emit('secureConnect');
  if (socket.pending) socket.once('ready', secure);
  else process.nextTick(secure);
  return socket;
}

/** The machine's own name has an IP address, which locks use as an identity. A server's address is its name. */
const addressOf = (name = '') => (name === machine.name || name === machine.hostname ? machine.ip : name);

async function resolve(name = '', { all = false } = {}) {
  const found = { address: addressOf(name), family: 4 };
  return all ? [found] : found;
}

/** @param {any[]} args options, and a callback */
function lookup(name = '', ...args) {
  const address = addressOf(name);
  setImmediate(args.at(-1), null, args[0].all ? [{ address, family: 4 }] : address, 4);
}

function networkInterfaces() {
  const entry = (address = '', mac = '', internal = false) => [
    { address, netmask: '255.0.0.0', family: 'IPv4', mac, internal, cidr: `${address}/8` },
  ];
  return { lo: entry('127.0.0.1', '00:00:00:00:00:00', true), eth0: entry(machine.ip, machine.mac) };
}

export function install() {
  patch(net, { Socket, Stream: Socket, connect, createConnection: connect });
  patch(tls, { connect: connectSecurely });
  patch(os, { networkInterfaces });
  patch(dns, { lookup });
  patch(dns.promises, { lookup: resolve });
}
