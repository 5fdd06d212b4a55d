name: handoff-cut
about: The connection of the only waiter breaks.
needs: clean-up
lock: {lease: 60s}
seeds: 20
clients: 2
program:
  c1: [lock, write, work 1ms..100ms, unlock, wait 10s]
  c2: [wait 1ms..30ms, lock, write, work 10ms, unlock]
faults: |
  cut c2-server for 10ms reset at 10ms..150ms
heal: 500ms
until: 10s
grace: 5s
