// Runs an adapter against real servers. examples/libraries/internal/contender describes the protocol.
const { createInterface } = require('node:readline');

/** @param {string} number */
const newCall = (number) => ({
  signal: new AbortController().signal,
  wait: Infinity,
  lost: () => console.log(`lost ${number}`),
  until: (/** @type {number} */ deadline) => console.log(`until ${number} ${Math.floor(deadline)}`),
});

async function main() {
  const [file, name, addresses, key] = process.argv.slice(2);
  const adapters = require(file);
  const { lease } = adapters.options;
  const servers = addresses.split(',').map((a) => a.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
  console.log(`lease ${lease}`);
  let lock;
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, number] = line.split(' ');
    try {
      if (command === 'connect') lock = adapters[name]({ servers, server: servers[0], key, lease });
      else if (command === 'unlock') await lock.unlock();
      else if (!(await lock.lock(newCall(number)))) throw new Error('taken');
      console.log('ok');
    } catch (error) {
      console.log(`error ${JSON.stringify(String(error))}`);
    }
  }
}

main();
