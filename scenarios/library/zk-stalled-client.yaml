name: zk-stalled-client
about: >
  A waiter's messages are delayed for almost a session timeout, and meanwhile it becomes first in the queue. Its next
  write commits, but the leader expires the session before the follower has reported it.
server: zookeeper
replicas: 2
sync-limit: 5
lock: {name: /lock, lease: 10s}
clients: 3
program:
  c1: [wait 2s, lock, work 6500ms, unlock]
  c2: [wait 3s, lock for 40s, work 3s, unlock]
  c3: [wait 4s, lock for 40s, work 3s, unlock]
faults: |
  cut c2-zookeeper for 20s at start
  cut c2-replica2 for 20s at start
  slow c2>replica1 by 7700ms..8700ms for 3s at 4s
heal: 20s
until: 30s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!stall-ignored:
    find: {mutual-exclusion: 20}
  zk/locker: {}
  zk/locker!stall-ignored:
    find: {mutual-exclusion: 20}
