name: small-race
about: >
  A holder crashes, and two clients request the lock shortly before its lease expires. This is the GETSET race with
  three clients, small enough for a complete exhaustive search.
lock: {name: job, lease: 100ms}
clients: 3
network: 1ms..3ms
strategy: deadline
program:
  c1: [lock, work 200ms, unlock]
  others: [wait 98ms, lock for 30ms, work 40ms, unlock]
faults: |
  crash c1 at 30ms
heal: 50ms
until: 1s
grace: 500ms
implementations:
  redis/getset:
    find: {R1: 100, mutual-exclusion: 100}
    why: the loser of the race for the expired lock ends up as its owner
  redis/getset-classic:
    find: {clobber: 20}
    knobs: {retry: 20ms}
    why: the loser of the race overwrites the winner's expiry time, but does not acquire the lock
  redis/getset-repaired: {}
