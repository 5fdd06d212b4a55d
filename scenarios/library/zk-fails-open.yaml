name: zk-fails-open
about: >
  A client's connection breaks before its node is created. zk/fair ignores the error and returns as if it had acquired
  the lock.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 800ms..1200ms, write, unlock]
  others: [wait 50ms..300ms, lock, write, work 100ms, write, unlock]
faults: |
  lose request of c2>zookeeper on c2 before CREATE
heal: 500ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z1: 20, mutual-exclusion: 20}
    why: Lock reports success after any error
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/go-zookeeper: {}
