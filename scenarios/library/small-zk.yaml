name: small-zk
about: >
  Two clients with short sessions acquire once each. The first crashes at any of its requests.
  Small enough for a bounded search.
server: zookeeper
lock: {name: lock, lease: 2s}
clients: 2
network: 1ms..4ms
program:
  c1: [lock, work 5ms, unlock]
  c2: [wait 2ms, lock for 6s, work 5ms, unlock]
faults: |
  maybe 1/2 crash c1 on c1 before * #1..6
heal: 100ms
until: 8s
grace: 4s
implementations:
  zk/fair-repaired: {}
