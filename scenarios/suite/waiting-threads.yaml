name: waiting-threads
about: Under a long lease several threads of one process wait together, and each must be woken.
needs: user-lock
lock: {lease: 60s}
seeds: 10
strategy: mixed
clients: 2
program:
  c1: [lock, write, work 20ms..200ms, unlock, wait 300ms, repeat 2]
  c2, c2/2, c2/3: [wait 1ms..60ms, lock, write, work 1ms..30ms, unlock, repeat 2]
heal: 0s
until: 20s
grace: 10s
