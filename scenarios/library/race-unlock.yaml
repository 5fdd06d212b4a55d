name: race-unlock
about: >
  A holder releases at a random time while others try to acquire. The bug needs a release that reaches the server after
  the lease has expired and another client has acquired the lock. There are no clock or network faults.
lock: {name: job, lease: 1s}
clients: 3
network: 1ms..25ms
strategy: deadline
program:
  c1: [lock, work 10ms..4s, unlock]
  others: [wait 0s..4s, lock for 120ms, write, work 30ms..60ms, write, unlock]
heal: 100ms
until: 5s
grace: 1s
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!release-without-compare: &freed
    find: {release: 50}
  redis/setnx-px!release-without-compare: *freed
