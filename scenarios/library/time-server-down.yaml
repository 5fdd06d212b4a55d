name: time-server-down
about: >
  The time server is unavailable when a holder releases. The GETSET lock reads the time before it deletes its key, so
  the key stays until the lease expires, long after the time server is back.
lock: {name: job, lease: 5s}
clients: 3
program:
  c1: [lock for 1s, work 50ms, unlock]
  others: [wait 20ms..100ms, lock for 4s, write, work 20ms..50ms, write, unlock, wait 500ms, repeat 5]
faults: |
  down timeserver for 300ms..900ms on c1 between SETNX and GET or on c1 before EVALSHA #2
heal: 1s
until: 6s
grace: 1s
implementations:
  redis/getset:
    find: {R18: 50, liveness: 50}
    why: acquire and release both need the time server, and waiters then race for the expired lock
  redis/getset-repaired: {}
  redis/setnx-px: {}
