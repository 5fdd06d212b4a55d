name: small-crash
about: >
  Two clients acquire once each. The first crashes at any of its requests or outlives its lease.
  Small enough for an exhaustive search.
lock: {name: job, lease: 60ms}
clients: 2
network: 1ms..4ms
program:
  c1: [lock, work 80ms, unlock]
  c2: [wait 55ms, lock for 60ms, work 5ms, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..6
heal: 60ms
until: 400ms
grace: 200ms
implementations:
  redis/getset:
    find: {R13: 20}
    why: a holder of the GETSET lock does not check its lease
  redis/getset-repaired: {}
  redis/setnx-px: {}
