name: zk-counter-wrap
about: >
  The sequence counter overflows and becomes negative, so later nodes sort before the holder's.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [wait 50ms, lock, write, work 500ms, write, unlock]
  others: [wait 100ms..300ms, lock, write, work 100ms, write, unlock]
faults: |
  preset counter of /lock on zookeeper to 2147483647
heal: 40ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z12: 20, mutual-exclusion: 20}
    why: the minus sign sorts before the digits
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper:
    find: {mutual-exclusion: 20}
    why: the library compares signed numbers, so a node created after the overflow comes first
  zk/fair-repaired!string-order:
    find: {mutual-exclusion: 50}
