name: zk-orphan
about: >
  A connection breaks after a client creates its node and before it lists the queue. zk/go-zookeeper returns an error
  and leaves the node, which stays as long as the session.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, unlock, wait 5s]
  c2: [wait 200ms..400ms, lock, write, work 100ms, write, unlock]
faults: |
  lose request of c1>zookeeper on c1 before GETCHILDREN
heal: 500ms
until: 4s
grace: 2s
implementations:
  zk/go-zookeeper:
    find: {liveness: 20}
    why: an error after the create returns without deleting the node
  zk/fair-repaired: {}
  zk/locker: {}
