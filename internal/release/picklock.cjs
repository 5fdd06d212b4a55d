#!/usr/bin/env node
// Runs this package's binary for the present platform.
const { spawn } = require('node:child_process');
const { constants } = require('node:os');
const { join } = require('node:path');

const platform = `${process.platform}-${process.arch}`;
const child = spawn(join(__dirname, platform, 'picklock'), process.argv.slice(2), {
  argv0: 'picklock',
  stdio: 'inherit',
});

// A terminal sends Ctrl-C to the binary too, and a second one would keep it from saving its results.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => child.kill('SIGTERM'));

child.on('error', (/** @type {NodeJS.ErrnoException} */ error) => {
  const missing = `this package has no binary for ${platform}; build one with Go or, on Windows, use WSL`;
  console.error(`picklock: ${error.code === 'ENOENT' ? missing : error.message}`);
  process.exit(70);
});
child.on('exit', (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
