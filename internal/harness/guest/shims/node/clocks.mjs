// Every way to read the time, on the machine's clocks.
import os from 'node:os';
import { machine, patch } from './machine.mjs';
import { countReading } from './polling.mjs';

/** @param {'wall' | 'monotonic'} clock */
function read(clock) {
  countReading();
  return machine[clock];
}

const now = () => Math.floor(read('wall') / 1000);
const uptime = () => read('monotonic') / 1e6;

function hrtime([seconds, nanoseconds] = [0, 0]) {
  const span = read('monotonic') * 1000 - seconds * 1e9 - nanoseconds;
  return [Math.floor(span / 1e9), span % 1e9];
}
hrtime.bigint = () => BigInt(read('monotonic')) * 1000n;

const instant = () => Temporal.Instant.fromEpochNanoseconds(BigInt(Math.floor(read('wall'))) * 1000n);

/** @param {Temporal.TimeZoneLike} zone */
const zoned = (zone = Temporal.Now.timeZoneId()) => instant().toZonedDateTimeISO(zone);

function installTemporal() {
  patch(Temporal.Now, {
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (/** @type {string} */ zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (/** @type {string} */ zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (/** @type {string} */ zone) => zoned(zone).toPlainTime(),
  });
}

export function install() {
  const SimulatedDate = new Proxy(Date, {
    construct: (RealDate, args, target) => Reflect.construct(RealDate, args.length ? args : [now()], target),
    apply: (RealDate) => new RealDate(now()).toString(),
  });
  patch(Date, { now });
  patch(Date.prototype, { constructor: SimulatedDate });
  patch(globalThis, { Date: SimulatedDate });
  patch(performance, { now: () => read('monotonic') / 1000 });
  Object.defineProperty(performance, 'timeOrigin', { get: () => (machine.wall - machine.monotonic) / 1000 });
  patch(process, { hrtime, uptime });
  patch(os, { uptime });
  if ('Temporal' in globalThis) installTemporal(); // Node can be built without it
}
