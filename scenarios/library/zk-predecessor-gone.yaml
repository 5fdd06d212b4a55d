name: zk-predecessor-gone
about: >
  A waiter's predecessor disappears after the waiter lists the queue and before it sets the watch. zk/fair then acquires
  the lock, although the first client still holds it.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 1500ms, write, unlock]
  c2: [wait 50ms..100ms, lock, unlock]
  c3: [wait 300ms..500ms, lock, write, work 200ms, write, unlock]
faults: |
  expire session of c2 on c3 between GETCHILDREN and EXISTS or on c3 between GETCHILDREN and GETDATA
heal: 1200ms
until: 5s
grace: 4s
implementations:
  zk/fair:
    find: {Z5: 20, mutual-exclusion: 20}
    why: a missing predecessor is treated as a free lock
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper: {}
  zk/fair-repaired!absent-predecessor-enters:
    find: {mutual-exclusion: 50}
