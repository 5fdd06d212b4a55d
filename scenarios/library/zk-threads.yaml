name: zk-threads
about: >
  Two threads of one machine share a lock object. zk/fair treats the second thread's acquire as a re-entry.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 300ms..500ms, write, unlock]
  c1/2: [wait 50ms..100ms, lock, write, work 100ms..500ms, write, unlock]
  c2: [wait 150ms, lock, write, work 100ms, write, unlock]
heal: 0s
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z9: 20, mutual-exclusion: 20}
    why: the hold count is not tracked per thread
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!owner-blind:
    find: {mutual-exclusion: 50}
