name: zk-restart
about: >
  ZooKeeper is paused briefly, and later restarts with its data. Sessions and nodes survive; every client is
  disconnected and reconnects.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  others: [wait 10ms..200ms, lock, write, work 100ms..300ms, write, unlock, repeat 3]
faults: |
  pause zookeeper for 50ms..300ms at 100ms..300ms
  restart zookeeper at 500ms..900ms
heal: 1s
until: 4s
grace: 4s
implementations:
  zk/fair:
    find: {mutual-exclusion: 50}
    why: the disconnect event ends every waiter's wait
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling:
    find: {liveness: 20}
    why: an unlock that fails with a lost connection is not retried
  zk/go-zookeeper:
    find: {liveness: 50}
    why: an error after the create leaves the node behind
