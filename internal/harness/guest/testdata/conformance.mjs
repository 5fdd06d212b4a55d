// The cases of TestConformance, by the lock's key.
import { execFileSync } from 'node:child_process';
import { getRandomValues, randomBytes, randomInt, randomUUID, randomUUIDv7 } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { availableParallelism, cpus, hostname } from 'node:os';
import { scheduler, setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';
import { promisify } from 'node:util';

let count = 0;

const print = (...values) => console.log(values.join('\n'));

async function ask(options, request = '*1\r\n$4\r\nPING\r\n') {
  const socket = net.connect(options).on('timeout', () => socket.destroy({ code: 'ETIMEDOUT' }));
  if (request) socket.write(request);
  try {
    print(String(await once(socket, 'data')).trim());
  } catch ({ code }) {
    print({ ECONNRESET: 'reset', ECONNREFUSED: 'refused', ETIMEDOUT: 'timeout' }[code]);
  }
  socket.destroy();
}

const cases = {
  async elapsed() {
    const read = () => [Date.now(), performance.now(), Number(process.hrtime.bigint()) / 1e6, process.uptime() * 1e3];
    const before = read();
    await sleep(500);
    await scheduler.wait(500);
    await promisify(setTimeout)(500);
    await once(AbortSignal.timeout(500), 'abort');
    print(...read().map((now, i) => Math.round((now - before[i]) / 10) * 10));
  },
  wall() {
    const times = [Date.now(), new Date(), Date.parse(Date()), performance.timeOrigin + performance.now()];
    const { Now } = Temporal;
    const zoned = [Now.plainDateTimeISO().toZonedDateTime('UTC'), Now.zonedDateTimeISO('Asia/Tokyo')];
    zoned.push(Now.plainDateISO().toZonedDateTime({ timeZone: 'UTC', plainTime: Now.plainTimeISO() }));
    times.push(...[Now.instant(), ...zoned].map((time) => time.epochMilliseconds));
    times.push(parseInt(randomUUIDv7().replace('-', '').slice(0, 12), 16));
    print(...times.map((time) => Math.floor((time % 86400e3) / 10e3) * 10));
  },
  async timers() {
    const words = ['second', 'third'];
    const interval = setInterval(() => print(words.shift()), 140);
    clearTimeout(Number(setTimeout(print, 10, 'never')));
    setImmediate(print, 'first');
    await sleep(300);
    clearInterval(interval);
  },
  async globals() {
    const { default: counter } = await import('./counter.cjs');
    globalThis.visits = (globalThis.visits ?? 0) + 1;
    console.log(Math.max(++count, globalThis.visits), ++counter.count);
  },
  random() {
    print(Math.random(), randomBytes(8).join(), randomInt(2 ** 40), randomUUID(), crypto.randomUUID());
    print(getRandomValues(new Uint32Array(2)), crypto.getRandomValues(new Uint32Array(2)), randomUUIDv7());
  },
  identity: () => print(process.pid, hostname()),
  processors: () => print(availableParallelism(), cpus().length),
  ping: (m) => ask({ ...m.server, timeout: 30e3 }),
  idle: (m) => ask({ ...m.server, keepAlive: true, keepAliveInitialDelay: 10e3 }, ''),
  store: (m) => ask(m.server, '*2\r\n$4\r\nINCR\r\n$5\r\nstore\r\n'),
  report(m, { token, until, lost }) {
    token(7);
    until(Date.now() + 500);
    setTimeout(lost, 200);
  },
  kinds() {},
  patient(m, { wait }) {
    print(wait);
    return sleep(wait, false);
  },
  cancellable: (m, { signal }) => sleep(5000, true, { signal }),
  error: () => Promise.reject(new Error('no luck')),
  defect: (m) => m.name === 'c1' && m.missing(),
  background: (m) => void sleep(100, m).then(cases.defect),
  exit: () => process.exit(3),
  tls: () => new Promise(() => new tls.TLSSocket()).catch(() => {}),
  subprocess: () => execFileSync('true'),
  async stubborn() {
    print('began');
    for (;;) await sleep(1000);
  },
  socket: (m, call, port) => new net.Socket().connect(port, '127.0.0.1'),
  http: (m, call, port) => fetch(`http://127.0.0.1:${port}`),
  native: (m, call, port) => http.get({ host: '127.0.0.1', port }),
  poll() {
    for (;;) Date.now();
  },
  spin() {
    for (;;) Math.sqrt(2);
  },
};

export const options = { lease: 2500, cleansUp: true, readWrite: true, extendable: true };

export function lock(m) {
  const [name, port] = m.key.split('-');
  return {
    tellsLoss: true,
    lock: (call) => cases[name](m, call, Number(port)),
    unlock() {},
    rlock: () => console.log('rlock', ...m.keys, m.permits),
    runlock: () => print('runlock'),
    extend: () => print('extend'),
  };
}
