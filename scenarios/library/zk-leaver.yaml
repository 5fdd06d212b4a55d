name: zk-leaver
about: >
  The second client in the queue crashes. The third, which watches its node, is woken while the first still holds the
  lock.
server: zookeeper
lock: {name: /lock, lease: 1s}
clients: 3
program:
  c1: [lock, write, work 4s, write, unlock]
  c2: [wait 50ms..100ms, lock, unlock]
  c3: [wait 200ms..400ms, lock, write, work 200ms, write, unlock]
faults: |
  crash c2 at 600ms..1s
heal: 1500ms
until: 7s
grace: 3s
implementations:
  zk/fair:
    find: {Z3: 20, mutual-exclusion: 20}
    why: the queue is not checked again after a wake-up
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/go-zookeeper: {}
  zk/fair-repaired!no-recheck:
    find: {mutual-exclusion: 50}
