// The row of redlock 5 in docs/guides/libraries.md: "using" with its signal on three servers, as in its README.
const { Redis } = require('ioredis');
const { default: Redlock, ExecutionError } = require('redlock5');

exports.options = { lease: 10_000, servers: 3, renews: true };

/** @param {import('picklock').Machine} m */
exports.lock = (m) => {
  const redlock = new Redlock(m.servers.map((server) => new Redis(server).on('error', () => {})));
  /** @type {Promise<unknown>} */
  let using;
  /** @type {(result?: unknown) => void} */
  let endWork;
  return {
    tellsLoss: true,
    /** @param {import('picklock').Call} call */
    lock: ({ lost }) => new Promise((resolve, reject) => {
      using = redlock.using([m.key], m.lease, (/** @type {AbortSignal} */ signal) => {
        signal.addEventListener('abort', () => lost());
        resolve(true);
        return new Promise((end) => { endWork = end; });
      });
      using.catch((error) => (error instanceof ExecutionError ? resolve(false) : reject(error)));
    }),
    async unlock() {
      endWork();
      await using;
    },
  };
};
