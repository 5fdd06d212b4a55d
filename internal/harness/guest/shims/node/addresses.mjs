// Reads the arguments of net.connect.
import dns from 'node:dns';
import net from 'node:net';

export const ZOOKEEPER_PORT = 2181;

const { Socket: RealSocket, isIP } = net;
const { lookup: realLookup } = dns;
const { connect } = RealSocket.prototype;
const VALID = Symbol('valid');

/** Options that would give a real socket something to use. */
const DETACHED = { fd: undefined, handle: undefined, signal: undefined, onread: undefined };

/**
 * @param {any[]} args (options), (path) or (port, host)
 * @returns {any}
 */
export function optionsOf([first, second]) {
  if (typeof first === 'object' && first !== null) return first;
  if (typeof first === 'string' && !(Number(first) >= 0)) return { path: first };
  return { port: first, host: typeof second === 'string' ? second : undefined };
}

function stop() {
  throw VALID;
}

/**
 * Throws what this version of Node throws for invalid options. A real socket checks them, and is stopped when it looks
 * up the host. It has no handle of the system, so it cannot connect.
 * @param {any} options
 */
export function validate(options) {
  const { port, host, path, lookup } = options;
  if (path && typeof path === 'string') return;
  const isName = !host || typeof host === 'string';
  const isUsable = typeof (lookup ?? stop) === 'function' || isIP(host);
  const socket = Object.assign(new RealSocket({ ...options, ...DETACHED }), { _handle: {} });
  try {
    connect.call(socket, { ...options, port, path, host: isName ? 'name' : host, lookup: isUsable ? stop : lookup });
  } catch (error) {
    if (error !== VALID) throw error;
  } finally {
    Object.assign(socket, { connecting: false });
  }
  if (!isName && !lookup && !isIP(host)) realLookup(host, stop); // older versions leave it to this call to throw
}

/** The same for a timeout. A real socket would start a timer with a valid one. */
export function validateTimeout(/** @type {any} */ milliseconds) {
  if (!(Number.isFinite(milliseconds) && milliseconds >= 0)) new RealSocket().setTimeout(milliseconds);
}
