// Lists the locks, jobs and leader loops of the user's file, with their options.
import { inspect } from 'node:util';
import * as disk from './disk.mjs';
import { abort } from './errors.mjs';
import { encode } from './host.mjs';
import { machine } from './machine.mjs';
import * as modules from './modules.mjs';
import { unmatched } from './replacements.mjs';
import { refusal, stackOf } from './stacks.mjs';

const DURATIONS = ['lease', 'longest', 'every', 'recovery', 'within', 'restarts'];

export function sendSources() {
  for (const file of modules.sources()) machine.send(`source 0 ${encode(file)}`);
  for (const { specifier, origin } of unmatched()) machine.send(`unmatched 0 ${encode(specifier)} ${encode(stackOf(origin))}`);
}

/**
 * @param {any} exports
 * @param {string} name
 */
export function optionsOf(exports, name) {
  const { invariant } = exports;
  return { ...(name.startsWith('job') && invariant?.call && { invariant }), ...exports.options, ...exports[name] };
}

/**
 * @param {string} option
 * @param {unknown} value
 */
function optionText(option, value) {
  if (option === 'invariant') return String(Boolean(value));
  const isJSON = ['known', 'calls'].includes(option) || (option === 'writable' && Array.isArray(value));
  return String(isJSON ? JSON.stringify(value) : value);
}

export function describe() {
  disk.isolate();
  modules.main().then(list).catch(abort);
}

/**
 * Lists the exported functions named lock, job or leader, alone or followed by another word.
 * @param {any} exports
 */
function list(exports) {
  const found = Object.keys(exports).flatMap((name) => {
    const kind = /^(lock|job|leader)([A-Z_\d]\w*)?$/.exec(name)?.[1];
    return kind && exports[name]?.call ? [{ name, kind, options: optionsOf(exports, name) }] : [];
  });
  if (found.length === 0) {
    refusal('it exports no function named lock, job or leader; "picklock init node" writes a lock, and with --job a job');
  }
  for (const { name, kind, options } of found) {
    machine.send(`${kind} 0 ${encode(name)}`);
    for (const [option, value] of Object.entries(options)) {
      if (DURATIONS.includes(option) && Number.isNaN(Number(value))) {
        refusal(`${name}: ${option} is ${inspect(value)}: want a number of milliseconds, such as 30_000 for 30 s`, '');
      }
      if (option === 'invariant' && value && typeof value !== 'function') {
        refusal(`${name}: invariant is not a function: want one that takes m, and asserts or returns a boolean`, '');
      }
      // The export invariant may be the application's own. An option is not.
      const isExport = option === 'invariant' && !(option in { ...exports.options, ...exports[name] });
      machine.send(`${isExport ? 'attribute' : 'declare'} 0 ${encode(option)} ${encode(optionText(option, value))}`);
    }
  }
  sendSources();
  machine.send('described 0');
}
