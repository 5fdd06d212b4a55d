name: zk-lost-event
about: >
  The watch event that would wake a waiter is dropped, and the connection stays open. A real server does not do this;
  the scenario shows whether a lock rechecks the queue without an event.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 400ms, write, unlock]
  others: [wait 50ms..300ms, lock, write, work 50ms..150ms, write, unlock]
faults: |
  lose event of c2>zookeeper at 20ms
heal: 800ms
until: 3s
grace: 2s
implementations:
  zk/fair: &asleep
    find: {liveness: 20}
    why: the waiter blocks forever without the event, and so does the queue behind it
  zk/fair-repaired: *asleep
  zk/go-zookeeper: *asleep
