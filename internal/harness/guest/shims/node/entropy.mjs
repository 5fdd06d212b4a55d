// Randomness from the machine's seed.
import crypto from 'node:crypto';
import { machine, patch } from './machine.mjs';

const randomBytes = (/** @type {number} */ size) => machine.entropy.bytes(size);
const random = () => randomBytes(6).readUIntBE(0, 6) / 2 ** 48;

/**
 * @param {any} target an ArrayBuffer or a view of one
 * @param {number} [count] of elements
 */
function fill(target, offset = 0, count) {
  const unit = target.BYTES_PER_ELEMENT ?? 1;
  const all = Buffer.from(target.buffer ?? target, target.byteOffset, target.byteLength);
  const part = all.subarray(offset * unit, count === undefined ? undefined : (offset + count) * unit);
  randomBytes(part.length).copy(part);
  return target;
}

/** @param {number[]} bounds */
function randomInt(...bounds) {
  const [min, max] = bounds.length > 1 ? bounds : [0, ...bounds];
  return min + Math.floor(random() * (max - min));
}

function randomUUID() {
  return randomBytes(15)
    .toString('hex')
    .replace(/(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-a$4-');
}

function randomUUIDv7() {
  const time = Date.now().toString(16).padStart(12, '0');
  return (time + randomBytes(9).toString('hex')).replace(/(.{8})(.{4})(.{3})(.{3})/, '$1-$2-7$3-a$4-');
}

/**
 * Lets a function take a callback as its last argument.
 * @param {(...args: any[]) => unknown} draw
 */
function withCallback(draw) {
  return (/** @type {any[]} */ ...args) =>
    typeof args.at(-1) === 'function' ? void setImmediate(args.pop(), null, draw(...args)) : draw(...args);
}

export function install() {
  patch(Math, { random });
  patch(crypto.webcrypto, { getRandomValues: fill, randomUUID });
  patch(crypto, {
    randomBytes: withCallback(randomBytes),
    pseudoRandomBytes: withCallback(randomBytes),
    randomFill: withCallback(fill),
    randomFillSync: fill,
    randomInt: withCallback(randomInt),
    randomUUID,
    randomUUIDv7,
  });
}
