name: curator-old-session
about: The server is down until a waiter gives up its session, and restores that session when it restarts.
server: zookeeper
lock: {lease: 4s}
clients: 3
program:
  c1: [lock, work 0.9s, wait 6s, unlock]
  c2: [wait 0.5s, lock, work 12s, unlock]
  c3: [wait 14s, lock, work 1s, unlock]
faults: |
  crash zookeeper at 1s
  restart zookeeper at 5.5s
heal: 6s
until: 25s
