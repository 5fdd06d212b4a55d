// Tells the host which files the invariant reads. Each machine has its own, so they may lack the work of the others.
import { disk, textOf, withRealFiles } from './disk.mjs';
import { encode } from './host.mjs';
import { local, machine } from './machine.mjs';

const state = local(() => ({ evaluating: false }));

/**
 * @param {unknown} path
 * @param {'entry' | 'contents'} kind
 */
export function noteRead(path, kind, follows = true) {
  if (!state().evaluating) return;
  const name = textOf(path) ? withRealFiles((own) => own.nameOf(path, follows)) : disk().opened.get(path);
  if (name) machine.send(`read 0 ${kind} ${encode(name)}`);
}

/**
 * @template T
 * @param {() => Promise<T>} evaluate
 */
export async function reportingReads(evaluate) {
  const own = state();
  own.evaluating = true;
  try {
    return await evaluate();
  } finally {
    own.evaluating = false;
  }
}
