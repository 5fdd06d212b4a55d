name: zk-removed
about: >
  A third party deletes the holder's node, and the next client acquires the lock at once. The holds overlap until the
  first holder checks its node; only fencing tokens can stop its writes.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 1500ms, write, unlock]
  c2: [wait 50ms..100ms, lock, write, work 1s, write, unlock]
faults: |
  remove /lock/* on zookeeper at 200ms..500ms
heal: 600ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {mutual-exclusion: 20}
    why: the holder never checks its node again
  zk/fair-repaired: {}
  zk/locker: {}
