name: zk-session-lost
about: >
  The server expires the holder's session and deletes its node, and the next client acquires the lock. zk/fair does not
  notice, and its holder re-enters by incrementing a local hold count.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 400ms, lock, write, work 500ms, write, unlock, unlock]
  c2: [wait 50ms..100ms, lock, write, work 300ms, write, unlock]
faults: |
  expire session of c1 at 150ms..350ms
heal: 370ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z8: 20, mutual-exclusion: 20}
    why: the lock does not monitor its session
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!no-loss-report:
    find: {release: 50}
