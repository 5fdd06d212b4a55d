name: zk-blip
about: >
  A waiter is disconnected briefly, and its session survives. zk/fair treats the connection event as its predecessor's
  release.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 1500ms, write, unlock]
  others: [wait 50ms..300ms, lock, write, work 200ms, write, unlock]
faults: |
  cut c2-zookeeper for 20ms..200ms reset at 500ms..900ms
heal: 1200ms
until: 5s
grace: 4s
implementations:
  zk/fair:
    find: {Z4: 20, mutual-exclusion: 20}
    why: any event ends the wait
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/go-zookeeper: {}
