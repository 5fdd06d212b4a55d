name: zk-stuck-object
about: >
  A holder's session expires. zk/go-zookeeper then cannot unlock, because its node is gone, and cannot lock, because it
  still considers itself held.
server: zookeeper
lock: {name: /lock, lease: 1s}
clients: 2
program:
  c1: [lock, write, work 500ms, unlock, wait 100ms, lock, write, unlock, repeat 4]
  c2: [wait 50ms..80ms, lock, write, work 200ms, write, unlock, repeat 3]
faults: |
  expire session of c1 at 100ms..300ms
heal: 400ms
until: 4s
grace: 2s
implementations:
  zk/go-zookeeper:
    find: {G2: 20, mutual-exclusion: 20, liveness: 20}
    why: the holder is not notified when its session expires, and its lock object becomes unusable
  zk/fair-repaired: {}
  zk/locker: {}
