name: zk-foreign-child
about: >
  A third party creates an unrelated node in the lock's directory, and its name sorts first.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  others: [wait 50ms..100ms, lock, write, work 100ms, write, unlock]
faults: |
  add /lock/content-0000000000 on zookeeper
heal: 40ms
until: 4s
grace: 2s
implementations:
  zk/fair:
    find: {Z19: 20, liveness: 20}
    why: every child node counts as a contender
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/fair-repaired!foreign-nodes-counted:
    find: {liveness: 50}
