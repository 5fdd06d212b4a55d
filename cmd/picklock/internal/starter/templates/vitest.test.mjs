// Runs picklock's suite on lock.js, and fails with the defects that it finds.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';

const TIMEOUT = 30 * 60_000;

test('lock', async () => {
  // npx prefers the project's picklock to the one in PATH, and --no keeps it from downloading one.
  const run = spawn('npx', ['--no', '--call', 'picklock run --in lock.js'], {
    cwd: join(dirname(expect.getState().testPath ?? ''), '.'),
    stdio: ['ignore', 'pipe', 'inherit'], // progress and errors appear at once
  });
  const [report, [code]] = await Promise.all([text(run.stdout), once(run, 'close')]);
  if (code !== 0) throw new Error(`picklock exited with code ${code}\n${report}`);
  console.log(report);
}, TIMEOUT);
