// Reports the running stack and exits when standard input ends. That takes a second thread, since the first may hang.
import fs from 'node:fs';
import { isMainThread, Worker } from 'node:worker_threads';
import { die } from './host.mjs';
import { here } from './stacks.mjs';

const { closeSync, readSync, writeSync } = fs; // Node's own, before they are replaced

export function watch() {
  Object.defineProperty(globalThis, 'picklockLastWords', {
    value() {
      writeSync(2, here());
      closeSync(2); // or the inspector adds a line of its own
      die();
    },
  });
  new Worker(new URL(import.meta.url), { stdout: true, stderr: true, execArgv: [] }).unref();
}

if (!isMainThread) {
  readSync(0, Buffer.alloc(1));
  setTimeout(die, 5000);
  const session = new (await import('node:inspector')).Session();
  session.connectToMainThread();
  session.post('Runtime.evaluate', { expression: 'picklockLastWords()' }); // interrupts running code
}
