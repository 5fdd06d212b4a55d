name: zk-counter-end
about: >
  The sequence counter reaches 2147483647 and stays there, as in ZooKeeper 3.6 and later. All further nodes get that
  number, except that overlapping creates get negative ones, which the first fault imitates.
server: zookeeper
counter-sticks: true
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [wait 10ms, lock, write, work 200ms, write, unlock, repeat]
  others: [wait 50ms..100ms, lock, write, work 100ms, write, unlock, repeat]
faults: |
  preset counter of /lock on zookeeper to -2147483648
  preset counter of /lock on zookeeper to 2147483647 at 40ms
heal: 45ms
until: 2s
grace: 3s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!counter-trusted:
    find: {mutual-exclusion: 20}
  zk/locker: {}
  zk/locker!counter-trusted:
    find: {mutual-exclusion: 20}
