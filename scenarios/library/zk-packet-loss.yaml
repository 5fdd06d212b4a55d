name: zk-packet-loss
about: >
  The network drops packets. A watch event then arrives together with the resent reply that set the watch, or a
  connection times out.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  others: [wait 2ms..200ms, lock for 4s, write, work 100ms..300ms, write, unlock, repeat 2]
faults: |
  drop 10%..30% for 3s
heal: 3s
until: 5s
grace: 6s
implementations:
  zk/fair:
    find: {mutual-exclusion: 20}
    why: a timeout or a broken connection ends the wait
  zk/fair-repaired: {}
  zk/locker: {}
