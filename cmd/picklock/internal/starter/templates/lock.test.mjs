// Runs picklock's suite on lock.js, and fails with the defects that it finds.
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

test('lock', () => {
  // npx prefers the project's picklock to the one in PATH, and --no keeps it from downloading one.
  const run = spawnSync('npx', ['--no', '--call', 'picklock run --in lock.js'], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'], // progress and errors appear at once
  });
  if (run.status !== 0) throw run.error ?? `picklock exited with code ${run.status}\n${run.stdout}`;
  console.log(run.stdout);
});
