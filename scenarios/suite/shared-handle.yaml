name: shared-handle
about: Threads contend through one handle, and a release returns after the next thread has acquired.
needs: shared-handle
seeds: 40
threads: handle
lock: {lease: 60s}
strategy: mixed
clients: 2
program:
  c1, c1/2, c1/3: [wait 1ms..60ms, lock, write, work 10ms..150ms, write, unlock, repeat 4]
  c2: [wait 1ms..300ms, lock, write, work 10ms..50ms, unlock, repeat 4]
faults: |
  maybe 1/2 delay reply to release #1..6 of c1 by 20ms..90ms
heal: 5s
until: 20s
grace: 40s
