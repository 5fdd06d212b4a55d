#!/usr/bin/env node
// Runs this package's binary for the present platform.
const { spawn } = require('node:child_process');
const { constants } = require('node:os');
const { join } = require('node:path');

// Either signal makes the binary save its results and stop, but a second of the same kind ends it at once. A signal to
// the process group, such as Ctrl-C, has reached it already, so each is forwarded as the other.
process.on('SIGINT', () => child.kill('SIGTERM'));
process.on('SIGTERM', () => child.kill('SIGINT'));
process.on('SIGHUP', () => child.kill('SIGHUP')); // the binary takes several for one

const platform = `${process.platform}-${process.arch}`;
const child = spawn(join(__dirname, platform, 'picklock'), process.argv.slice(2), {
  argv0: 'picklock',
  stdio: 'inherit',
});

child.on('error', (/** @type {NodeJS.ErrnoException} */ error) => {
  const missing = `this package has no binary for ${platform}; build one with Go or, on Windows, use WSL`;
  console.error(`picklock: ${error.code === 'ENOENT' ? missing : error.message}`);
  process.exit(70);
});
child.on('exit', (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
