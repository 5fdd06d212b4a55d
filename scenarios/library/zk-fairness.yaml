name: zk-fairness
about: >
  Eight clients contend repeatedly for one lock. The queue locks must grant it in the order in which the nodes were
  created; zk/polling does not guarantee this.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 8
program:
  others: [wait 1ms..400ms, lock, write, work 10ms..60ms, write, unlock, repeat 4]
heal: 0s
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {liveness: 20}
    why: a lost wake-up can block the queue
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper: {}
  zk/polling: {}
