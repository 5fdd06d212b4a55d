name: small-zk-twice
about: >
  Two clients acquire twice each. The first crashes at any of its requests.
  Small enough for an exhaustive search.
server: zookeeper
lock: {name: lock, lease: 4h}
clients: 2
network: 1ms..4ms
program:
  c1, c2: [lock, work 10m, unlock, lock, work 10m, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..10
until: 12h
implementations:
  zk/fair-repaired: {}
