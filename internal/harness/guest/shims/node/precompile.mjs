// precompile.mjs FILE compiles TypeScript before any guest starts, since a guest's steps have a time limit.
import { realpathSync } from 'node:fs';
import { compile } from './typescript.mjs';

try {
  compile(realpathSync(process.argv[2]));
} catch (/** @type {any} */ error) {
  console.error(error.message);
  process.exitCode = 1;
}
