name: zk-swarm
about: >
  Each seed draws a subset of the fault kinds on ZooKeeper and injects each once or repeatedly. Clock faults, early
  session expiry and lost watch events are excluded, because no lock survives them.
server: zookeeper
lock: {name: /lock, lease: 1s}
clients: 4
swarm: all but clock step, clock offset, clock drift, clock jitter, clock unit, lose event, expire session
program:
  others: [wait 1ms..100ms, lock for 3s, write, work 10ms..300ms, write, unlock until answered, repeat 3]
heal: 4s
until: 6s
grace: 3s
implementations:
  zk/fair:
    find: {mutual-exclusion: 50}
    why: the pool includes the faults that trigger its bugs
  zk/fair-repaired: {}
  zk/locker: {}
  zk/herd: {}
