name: zk-no-directory
about: >
  The request that creates the lock's directory is lost. zk/fair ignores the error, fails to create its node in the
  missing directory, ignores that too, and reports success.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 500ms, write, unlock]
  c2: [wait 100ms..200ms, lock, write, work 200ms, write, unlock]
faults: |
  lose request of c1>zookeeper on c1 before CREATE
heal: 400ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {Z15: 20, mutual-exclusion: 20}
    why: errors during initialization are ignored
  zk/fair-repaired: {}
  zk/locker: {}
