// The Node cases of TestIdioms, by the lock's key.
const fs = require('node:fs');
const dns = require('node:dns/promises');
const net = require('node:net');
const os = require('node:os');
const { promisify } = require('node:util');
const { next } = require('./sequence.mjs');

const cases = {
  required: () => console.log(next(), next()),
  entry: () => console.log(require.main === module, Boolean(module.parent), require.main.filename === __filename),
  async descriptors() {
    fs.writeSync(2, 'first\n');
    console.log((await promisify(fs.write)(1, 'second\n')).bytesWritten);
  },
  async files() {
    for await (const chunk of fs.createReadStream(__filename, { start: 3, end: 10 })) console.log(String(chunk));
    await fs.promises.stat(`${__filename}.missing`).catch(({ code }) => console.log(code));
  },
  async addresses() {
    const { lo, eth0, ...others } = os.networkInterfaces();
    console.log(lo[0].address, eth0[0].address, eth0[0].mac, others, (await dns.lookup(os.hostname())).address);
  },
  nowhere: () => net.connect(undefined),
  somewhere: () => void net.connect(6379, 'redis').destroy(),
  unix: () => net.connect('redis.sock'),
  handle: () => fs.promises.open(__filename),
};

exports.lock = (m) => ({ lock: cases[m.key], fair: m.key === 'misplaced', unlock() {} });
