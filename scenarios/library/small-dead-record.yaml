name: small-dead-record
about: >
  A holder crashes, and two clients request the lock shortly before its lease expires.
  An exhaustive search finds the race here; for one that completes, use small-race.
lock: {name: job, lease: 100ms}
clients: 3
network: 1ms..5ms
strategy: deadline
program:
  c1: [lock, work 200ms, unlock]
  others: [wait 80ms, lock for 150ms, work 60ms, unlock]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL
heal: 50ms
until: 1s
grace: 500ms
implementations:
  redis/getset:
    find: {R1: 100, mutual-exclusion: 100}
    why: the loser of the race for the expired lock ends up as its owner
  redis/getset-repaired: {}
  redis/setnx-px: {}
