// Lets time pass for a loop that polls the clock, by the rule of sim/polling.go. Times are in microseconds.
import { encode } from './host.mjs';
import { machine } from './machine.mjs';
import { here } from './stacks.mjs';

const FREE_READINGS = 10_000;
const READINGS = 1000;
const GROWTH = 100;
const ENDLESS = 'a loop has polled the clock for longer than the lease';

let readings = 0;
let waited = 0;

/** Is told of each step. */
export function reset() {
  readings = 0;
  waited = 0;
}

export function countReading() {
  if (++readings < (machine.hasPolled ? READINGS : FREE_READINGS)) return;
  if (waited > Math.max(machine.lease, 1e6)) {
    machine.send(`abort 0 spin-loop ${encode(ENDLESS)} ${encode(here())}`);
    machine.immediates.clear();
    throw new Error(ENDLESS);
  }
  if (machine.traced && waited === 0) machine.send(`starving 0 ${encode(here())}`);
  const span = Math.max(1000, Math.floor(waited / GROWTH));
  readings = 0;
  waited += span;
  machine.hasPolled = true;
  machine.monotonic += span;
  machine.wall += span;
  machine.send(`busy ${span}`);
}
