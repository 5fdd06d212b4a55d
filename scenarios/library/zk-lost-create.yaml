name: zk-lost-create
about: >
  A node is created and the reply is lost, but the session survives. Unless its client finds the node, it reaches the
  head of the queue and blocks every waiter, including that client.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 300ms, write, unlock]
  c2: [wait 50ms..100ms, lock, write, unlock, wait 100ms, lock, write, unlock]
  c3: [wait 150ms..200ms, lock, write, work 100ms, write, unlock]
faults: |
  lose reply of c2>zookeeper on c2 before CREATE
heal: 400ms
until: 4s
grace: 2s
implementations:
  zk/fair:
    find: {Z17: 20, liveness: 20}
    why: the client learns its node's path only from the reply
  zk/fair-repaired: {}
  zk/locker: {}
  zk/go-zookeeper: {}
  zk/fair-repaired!create-untracked:
    find: {liveness: 50}
