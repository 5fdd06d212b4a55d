name: redlock-split
about: >
  Concurrent attempts split the vote, and lost replies leave a client unsure which keys it has set. Keys that are not
  cleaned up block all clients for a lease.
servers: 3
lock: {name: job, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 5ms..20ms, unlock, wait 1s, lock, unlock]
  others: [wait 0s..5ms, lock, write, work 5ms..20ms, unlock]
faults: |
  maybe 2/3 lose reply of c1>redis2 on c1 before EVAL
  maybe 2/3 lose reply of c1>redis3 on c1 before EVAL
  maybe 1/2 slow c2-redis1 by 1ms..10ms for 50ms at 0s
heal: 60ms
until: 4s
grace: 500ms
implementations:
  redis/redlock:
    why: a failed attempt releases every key that it has or may have set
  redis/redlock!no-cleanup:
    find: {liveness: 50}
  redis/redlock!cleanup-of-granted-only:
    find: {liveness: 50}
