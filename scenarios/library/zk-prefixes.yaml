name: zk-prefixes
about: >
  Two clients use one lock with different node name prefixes. zk/fair sorts nodes by full name instead of sequence
  number.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 500ms, write, unlock]
  c2: [wait 50ms..200ms, lock, write, work 100ms, write, unlock]
differ:
  c1: {node: b-}
  c2: {node: a-}
heal: 0s
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z11: 20, mutual-exclusion: 20}
    why: b-0000000000 sorts after a-0000000001
  zk/fair-repaired: {}
  zk/locker: {}
