name: zk-lost-wakeup
about: >
  The predecessor's node is deleted after zk/fair sets its watch and before it creates the latch. The wake-up is lost,
  which blocks the whole queue. No faults are needed; the window is 100us.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 4
program:
  others: [wait 1ms..3ms, lock, work 1ms..4ms, unlock, repeat 20]
heal: 0s
until: 3s
grace: 2s
implementations:
  zk/fair:
    find: {Z16: 100, liveness: 100}
    why: the watch can fire before the latch exists
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper: {}
  zk/fair-repaired!event-before-wait-lost:
    find: {liveness: 200}
