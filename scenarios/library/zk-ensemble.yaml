name: zk-ensemble
about: >
  Each seed draws faults for a three-server ensemble and its clients, including lag, outages, partitions and leader
  changes.
server: zookeeper
replicas: 2
lock: {name: /lock, lease: 1s}
clients: 4
swarm: all but clock step, clock offset, clock drift, clock jitter, clock unit, lose event, expire session
program:
  others: [wait 1ms..100ms, lock for 3s, write, work 10ms..300ms, write, unlock until answered, repeat 3]
faults: |
  maybe 1/2 fail over zookeeper at 100ms..3s
heal: 4s
until: 6s
grace: 10s
implementations:
  zk/fair-repaired: {}
  zk/locker: {}
