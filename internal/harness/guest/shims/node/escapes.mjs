// Closes the ways out of the simulation.
import { createHook } from 'node:async_hooks';
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import net from 'node:net';
import tls from 'node:tls';
import workers from 'node:worker_threads';
import zlib from 'node:zlib';
import { WITH_HANDLES } from './files.mjs';
import { patch } from './machine.mjs';
import { NativeAddonError, unsupported } from './stacks.mjs';

// Work in Node's thread pool would finish in some later step, on another machine.
const BACKGROUND_WORK = /^(FSREQ\w+|FSEVENTWRAP|STATWATCHER|Timeout)$/;

/**
 * @param {string} what
 * @param {object} target
 * @param {RegExp} names
 */
function forbid(what, target, names) {
  function refuse() {
    throw unsupported(what);
  }
  for (const name of Object.getOwnPropertyNames(target)) if (names.test(name)) patch(target, { [name]: refuse });
}

/** Refuses the form of crypto's and zlib's functions that takes a callback. */
function forbidCallbacks(/** @type {string} */ module, /** @type {object} */ exports) {
  for (const name of Object.keys(exports)) {
    if (`${name}Sync` in exports) forbid(`asynchronous ${module}.${name}`, exports, new RegExp(`^${name}$`));
  }
}

export function install() {
  forbid('TLS', tls, /^TLSSocket$/);
  forbid('a native socket', net.Socket.prototype, /^connect$/);
  forbid('a listening socket', net.Server.prototype, /^listen$/);
  forbid('UDP', dgram.Socket.prototype, /^(bind|connect|send)$/);
  forbid('HTTP', globalThis, /^(fetch|WebSocket|EventSource)$/);
  forbid('a subprocess', childProcess, /^(exec|spawn|fork|ChildProcess)/);
  forbid('a worker thread', workers, /^Worker$/);
  patch(process, {
    dlopen(/** @type {unknown} */ _, /** @type {string} */ file) {
      throw new NativeAddonError(file);
    },
  });
  forbid('a signal', process, /^kill$/);
  forbid('Atomics.wait', Atomics, /^wait/);
  forbid('crypto.subtle', Object.getPrototypeOf(crypto.subtle), /^(?!constructor)/);
  for (const name of WITH_HANDLES) forbid(`fs.promises.${name}`, fs.promises, new RegExp(`^${name}$`));
  forbid('sqlite.backup', process.getBuiltinModule?.('node:sqlite') ?? {}, /^backup$/);
  forbid('fs.opendir', fs, /^opendir$/);
  forbidCallbacks('crypto', crypto);
  forbidCallbacks('zlib', zlib);
  for (const target of [dns, dns.promises]) forbid('a DNS query', target, /^(resolve|reverse|lookupService|Resolver)/);

  createHook({
    init(_, type) {
      if (type !== 'PROMISE' && BACKGROUND_WORK.test(type)) unsupported(`asynchronous I/O (${type})`);
    },
  }).enable();
}
