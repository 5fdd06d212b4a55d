name: small-twice
about: >
  Two clients acquire twice each. The first outlives its second lease or crashes at any request.
  Small enough for an exhaustive search.
lock: {name: job, lease: 20ms}
clients: 2
network: 1ms..2ms
program:
  c1: [lock, work 5ms, unlock, lock, work 25ms, unlock]
  c2: [wait 2ms, lock for 30ms, work 5ms, unlock, lock for 30ms, work 5ms, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..6
until: 600ms
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
