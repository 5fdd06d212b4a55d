// Reads the host's events and applies them to machines.
import * as callCount from './callcount.mjs';
import * as calls from './calls.mjs';
import * as declarations from './declarations.mjs';
import * as disk from './disk.mjs';
import { closeAll } from './files.mjs';
import * as frameworks from './frameworks.mjs';
import * as host from './host.mjs';
import * as jobs from './jobs.mjs';
import { Machine, machine, switchTo } from './machine.mjs';
import * as polling from './polling.mjs';
import * as pristine from './pristine.mjs';
import { traceCallers } from './stacks.mjs';
import { accessed } from './store.mjs';
import { earliest, latest } from './timers.mjs';

/** Node's own: its callback runs when no tick and no promise reaction is left. */
const whenSettled = setImmediate;

/** @type {Map<string, Machine>} */
const machines = new Map();

function nextEvent() {
  const [key, monotonic, wall, verb, subject, ...fields] = host.receive();
  const id = Number(subject);
  if (verb === 'boot' && machines.size === 0) pristine.restore();
  if (verb === 'boot') machines.set(key, new Machine(...fields));
  switchTo(/** @type {Machine} */ (machines.get(key)));
  machine.monotonic = Number(monotonic);
  machine.wall = Number(wall);
  polling.reset();
  switch (verb) {
    case 'data':
    case 'open':
    case 'closed':
      return machine.sockets.get(id)?.deliver(verb, fields[0]);
    case 'tick':
      return fireDueTimer();
    case 'call':
      machine.routines ??= new Set([...machine.timers].map((timer) => timer.span));
      return calls.invoke(id, fields);
    case 'cancel':
      return machine.cancels.get(id)?.(fields[0]);
    case 'isolate':
      return disk.isolate();
    case 'new':
      return calls.construct(id, fields);
    case 'newjob':
    case 'newleader':
      machine.leads = verb === 'newleader';
      return jobs.construct(id, fields);
    case 'worked':
      return jobs.endWork(id, fields[0]);
    case 'accessed':
      return accessed(id, fields[0]);
    case 'timers':
      return host.send(`latest ${latest(id, fields.length > 0)}`);
    case 'census':
      return host.send(`alive ${machine.timers.size} timers`);
    case 'locate':
      return (machine.locates = true);
    case 'observe':
      machine.observes = true;
      return callCount.start();
    case 'describe':
      return declarations.describe();
    case 'sources':
      return declarations.sendSources();
    case 'boot':
      return traceCallers(machine.traced);
    case 'end':
      closeAll();
      disk.discard();
      frameworks.release();
      return machines.delete(key);
  }
}

function fireDueTimer() {
  const timer = earliest();
  if (timer && timer.at <= machine.monotonic) timer.fire();
}

/** Runs one immediate or, if there is none, ends the step and begins the next. */
function turn(first = false) {
  whenSettled(turn); // before anything that may throw
  const [immediate] = machine.immediates;
  if (immediate) {
    immediate.fire();
    return;
  }
  if (!first) host.idle(earliest()?.at ?? -1);
  nextEvent();
}

export function serve() {
  whenSettled(turn, true);
}
