name: zk-stale-path
about: >
  A release is executed and its reply is lost. zk/fair keeps the path of the deleted node, and reuses it in its next
  acquire.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, work 50ms, unlock, wait 300ms..600ms, lock, write, work 300ms, write, unlock]
  c2: [wait 20ms..40ms, lock, write, work 1500ms, write, unlock]
faults: |
  lose reply of c1>zookeeper on c1 before DELETE
heal: 250ms
until: 5s
grace: 4s
implementations:
  zk/fair:
    find: {Z7: 20, mutual-exclusion: 20}
    why: the client does not check that its own node is in the queue
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling:
    find: {G2: 20}
    why: the handle keeps its hold after a release that failed, and refuses every later acquire
  zk/fair-repaired!own-node-unverified:
    find: {mutual-exclusion: 50}
  zk/fair-repaired!token-reused:
    find: {token-order: 50}
