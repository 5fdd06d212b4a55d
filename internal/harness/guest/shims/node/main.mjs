// Plays the client machines of picklock's runs: main.mjs FILE SHARED [unshared].
// The Go package guest documents the protocol.
import { syncBuiltinESMExports } from 'node:module';
import * as clocks from './clocks.mjs';
import * as entropy from './entropy.mjs';
import * as escapes from './escapes.mjs';
import * as events from './events.mjs';
import * as files from './files.mjs';
import * as lifeline from './lifeline.mjs';
import * as modules from './modules.mjs';
import * as network from './network.mjs';
import * as paths from './paths.mjs';
import * as identity from './process.mjs';
import * as timers from './timers.mjs';

if (parseInt(process.versions.node) < 26) {
  console.error('picklock needs Node.js 26 or later; name another node with --runtime');
  process.exit(1);
}

lifeline.watch();
modules.install(process.argv[2], process.argv[3].split(','), process.argv[4] === 'unshared');
for (const part of [escapes, clocks, timers, entropy, paths, files, network, identity]) part.install();
syncBuiltinESMExports();
events.serve();
