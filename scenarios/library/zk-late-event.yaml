name: zk-late-event
about: >
  The watch event that wakes a waiter is delayed. This delays that waiter and the queue behind it, but violates nothing.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 400ms, write, unlock]
  others: [wait 50ms..300ms, lock, write, work 50ms..150ms, write, unlock]
faults: |
  delay event of c2>zookeeper by 300ms..900ms at 20ms
heal: 1500ms
until: 3s
grace: 2s
implementations:
  zk/fair: {}
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper: {}
