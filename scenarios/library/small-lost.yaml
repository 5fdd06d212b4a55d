name: small-lost
about: >
  Two clients acquire once each. The first outlives its lease, or loses a request or a reply.
  Small enough for an exhaustive search.
lock: {name: job, lease: 20ms}
clients: 2
network: 1ms..3ms
program:
  c1: [lock, work 25ms, unlock]
  c2: [wait 15ms, lock for 30ms, work 5ms, unlock]
faults: |
  maybe 1/2 lose request of c1>redis on c1 before * #1..3
  maybe 1/2 lose reply of c1>redis on c1 before * #1..3
until: 600ms
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
