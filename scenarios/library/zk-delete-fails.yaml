name: zk-delete-fails
about: >
  The connection breaks before a release's delete is executed, and the session survives. zk/fair reports success, and
  the waiter is blocked until that session ends.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 100ms, write, unlock, wait 5s]
  c2: [wait 50ms..80ms, lock, write, work 100ms, write, unlock]
faults: |
  lose request of c1>zookeeper on c1 before DELETE
heal: 200ms
until: 4s
grace: 2s
implementations:
  zk/fair:
    find: {Z20: 20, liveness: 20}
    why: the error from the delete is ignored
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!release-once:
    find: {liveness: 50}
