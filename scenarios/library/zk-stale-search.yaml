name: zk-stale-search
about: >
  A client loses its connection during a create, and reconnects to a follower that has not applied it yet. If it creates
  a second node there, its first one blocks the queue.
server: zookeeper
replicas: 2
lock: {name: /lock, lease: 4s}
clients: 3
program:
  c1: [wait 4s, lock, write, unlock]
  c2: [wait 2s, lock, write, work 4s, unlock]
  c3: [wait 4100ms, lock, write, unlock]
faults: |
  cut c1-zookeeper for 7s at start
  cut c1-replica2 for 3s at start
  slow zookeeper>replica1 by 300ms for 3s at 3500ms
  slow zookeeper>replica2 by 300ms for 3s at 3500ms
  cut c1-replica1 for 2s at 4050ms
heal: 7s
until: 50s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!stale-search:
    find: {liveness: 20}
  zk/locker: {}
  zk/locker!stale-search:
    find: {liveness: 20}
