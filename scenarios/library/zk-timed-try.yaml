name: zk-timed-try
about: >
  Clients acquire with a timeout that is shorter than the current hold. zk/fair reports success whether it was woken or
  timed out.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 4
program:
  c1: [lock, write, work 1s..2s, write, unlock]
  c4: [wait 2200ms, lock for 300ms, write, work 100ms, write, unlock]
  others: [wait 50ms..300ms, lock for 300ms, write, work 100ms, write, unlock]
heal: 0s
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z2: 20, mutual-exclusion: 20}
    why: the result of the timed wait is ignored
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling: {}
  zk/fair-repaired!wait-ignored:
    find: {mutual-exclusion: 50}
