name: loser-blocks
about: >
  Three clients race for an expired lock with one attempt each. A loser's GETSET overwrites the winner's value and the
  loser leaves, so the lock is unused but blocked for a whole lease.
lock: {name: job, lease: 1s}
clients: 5
program:
  c1: [lock, work 3s, unlock]
  c2, c3, c4: [wait 1000ms..1010ms, try, write, work 5ms..20ms, unlock]
  c5: [wait 1050ms..1100ms, lock for 3s, write, unlock]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL
heal: 1020ms
until: 3s
grace: 500ms
implementations:
  redis/getset:
    find: {R19: 100, liveness: 100}
    why: the loser of a GETSET race still overwrites the key
  redis/getset-repaired: {}
  redis/setnx-px: {}
