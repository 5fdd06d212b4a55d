// Matches the replies on a connection with its requests, so that the callback of a reply works for the same call.
import { ZOOKEEPER_PORT } from './addresses.mjs';

/**
 * @callback Header Measures what stands at the start of some bytes; undefined if it is incomplete.
 * @param {Buffer} bytes
 * @returns {{size: number, parts: number} | undefined} its own bytes, and how many values belong to it after them
 */

/** @type {Header} */
function redisHeader(bytes) {
  const end = bytes.indexOf('\n') + 1;
  if (end === 0) return undefined;
  const type = String.fromCharCode(bytes[0]);
  const count = parseInt(bytes.toString('latin1', 1, end));
  if (!(count >= 0)) return { size: end, parts: 0 };
  if ('$=!'.includes(type)) return { size: end + count + 2, parts: 0 };
  return { size: end, parts: '*~>'.includes(type) ? count : type === '%' ? 2 * count : 0 };
}

/** @type {Header} */
const zooKeeperHeader = (bytes) => (bytes.length < 4 ? undefined : { size: 4 + bytes.readUInt32BE(), parts: 0 });

/** Counts the messages in one direction of a connection. */
class Messages {
  /** @type {Buffer} */
  #unread = Buffer.alloc(0);
  /** The values that the current message still lacks. */
  #missing = 1;

  /** @param {Header} header */
  constructor(header) {
    this.header = header;
  }

  /**
   * Returns how many messages end in these bytes.
   * @param {Buffer} bytes
   */
  ended(bytes) {
    let rest = this.#unread.length > 0 ? Buffer.concat([this.#unread, bytes]) : bytes;
    let ended = 0;
    for (let value; (value = this.header(rest)) && value.size <= rest.length; rest = rest.subarray(value.size)) {
      this.#missing += value.parts - 1;
      if (this.#missing === 0) [ended, this.#missing] = [ended + 1, 1];
    }
    this.#unread = Buffer.from(rest); // a copy, since the application may reuse its buffer
    return ended;
  }
}

/** The calls whose requests await a reply. Both servers reply in order. A server push is taken for the next reply. */
export class Awaited {
  /** @type {number[]} */
  #calls = [];

  /** @param {number} port */
  constructor(port) {
    const header = port === ZOOKEEPER_PORT ? zooKeeperHeader : redisHeader;
    this.requests = new Messages(header);
    this.replies = new Messages(header);
  }

  /**
   * @param {Buffer} bytes
   * @param {number} call
   */
  wrote(bytes, call) {
    for (let n = this.requests.ended(bytes); n > 0; n--) this.#calls.push(call);
  }

  /**
   * Returns the call that these bytes answer; 0 if there is none, or several.
   * @param {Buffer} bytes
   */
  answered(bytes) {
    const calls = this.#calls.splice(0, this.replies.ended(bytes));
    return calls.every((call) => call === calls[0]) ? (calls[0] ?? 0) : 0;
  }
}
