name: failed-script
about: >
  A Lua script fails at one of its writes. Redis does not roll scripts back, so the earlier writes remain.
lock: {name: job, lease: 2s}
clients: 3
program:
  c1: [lock for 1s, write, work 50ms, unlock until answered]
  others: [wait 20ms..100ms, lock for 4s, write, work 20ms..50ms, write, unlock until answered, repeat 2]
faults: |
  fail script of c1>redis at write #1..4 on c1 before EVAL
heal: 300ms
until: 3s
grace: 500ms
implementations:
  redis/getset-repaired:
    find: {liveness: 20}
    why: >
      the lock key is written before the hold ID, and the client assumes that an error reply means nothing was written
  redis/setnx-px: {}
