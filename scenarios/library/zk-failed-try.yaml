name: zk-failed-try
about: >
  A client's single attempt fails while another holds the lock, and it leaves. If its node stays in the queue, it blocks
  the next waiter.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 300ms, write, unlock]
  c2: [wait 50ms..100ms, try, unlock]
  c3: [wait 150ms..200ms, lock, write, work 100ms, write, unlock]
heal: 0s
until: 4s
grace: 2s
implementations:
  zk/fair:
    find: {Z18: 20, liveness: 20}
    why: a failed attempt does not delete its node
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/fair-repaired!tried-node-stays:
    find: {liveness: 50}
