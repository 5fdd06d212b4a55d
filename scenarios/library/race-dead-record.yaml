name: race-dead-record
about: >
  Like dead-record, but each contender tries for 120ms at a random time within 4s. Both must find the expired lock
  within milliseconds of each other, so the scenario uses the deadline strategy.
lock: {name: job, lease: 1s}
clients: 3
network: 500us..5ms
strategy: deadline
program:
  c1: [lock, work 3s, unlock]
  others: [wait 0s..4s, lock for 120ms, write, work 30ms..60ms, write, unlock]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL #2
heal: 100ms
until: 5s
grace: 1s
implementations:
  redis/getset:
    find: {R1: 50, mutual-exclusion: 50}
    why: the loser of the race for the expired lock ends up as its owner
  redis/getset-repaired: &first
    faults: |
      crash c1 on c1 after EVAL
  redis/setnx-px: *first
  redis/getset-repaired!loser-writes:
    find: {mutual-exclusion: 50}
