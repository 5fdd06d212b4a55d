name: small-zk-once
about: >
  Two clients acquire once each. The first crashes, loses a reply or loses its session at any point.
  Small enough for an exhaustive search.
server: zookeeper
lock: {name: lock, lease: 4h}
clients: 2
network: 1ms..4ms
program:
  c1, c2: [lock, work 10m, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..6
  maybe 1/2 lose reply of c1>zookeeper on c1 before * #1..6
  maybe 1/2 expire session of c1 on c2 before * #1..6
until: 12h
implementations:
  zk/fair-repaired: {}
