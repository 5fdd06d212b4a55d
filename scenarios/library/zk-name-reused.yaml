name: zk-name-reused
about: >
  The holder's session expires and the empty directory is removed, so sequence numbers start again. The old holder's
  late release names the node of the new one.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, wait 7s, unlock]
  c2: [wait 5s..6s, lock, write, work 3s, write, unlock]
  c3: [wait 6500ms, lock, write, work 500ms, write, unlock]
faults: |
  cut c1-zookeeper for 4s at 200ms
  remove /lock on zookeeper at 4s
heal: 4500ms
until: 12s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!delete-by-name:
    find: {mutual-exclusion: 20}
  zk/locker: {}
  zk/locker!delete-by-name:
    find: {mutual-exclusion: 20}
