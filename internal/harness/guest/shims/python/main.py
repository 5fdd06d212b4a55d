"""Plays the client machines of picklock's runs: main.py FILE SHARED [unshared].

The Go package guest documents the protocol.
"""

import gc
import sys

if sys.hexversion < 0x030F0000:
    sys.exit("picklock needs Python 3.15 or later; name another python with --runtime")

from picklock_shim import bytecode

gc.disable()  # module events collects between runs
bytecode.install()

from picklock_shim import (  # noqa: E402 - these come from the cache
    clocks,
    disk,
    entropy,
    events,
    frameworks,
    hashes,
    modules,
    network,
    preemption,
    process,
    threads,
)

for part in (disk, threads, clocks, entropy, network, process, preemption, hashes):
    part.install()

from picklock_shim import coroutines, stdlib, tls  # noqa: E402 - what these import must see the replacements

coroutines.install()
stdlib.install()
tls.install()
modules.install(sys.argv[1], sys.argv[2].split(","), unshared="unshared" in sys.argv[3:])
frameworks.install()
bytecode.leave_user_cache()
events.serve()
