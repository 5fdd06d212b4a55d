name: zk-isolated-follower
about: >
  The holder and its follower are partitioned from the other two servers. The follower goes on serving reads, while the
  leader expires the session.
server: zookeeper
replicas: 2
sync-limit: 5
lock: {name: /lock, lease: 10s}
clients: 2
program:
  c1: [wait 3s..6s, lock, work 25s, unlock]
  c2: [wait 8s, lock for 40s, work 5s, unlock]
faults: |
  cut c1-zookeeper for 35s at start
  cut c1-replica2 for 35s at start
  cut c2-replica1 for 35s at start
  cut replica1-replica2 for 35s silent at start
  cut replica1-zookeeper for 20s silent at 10s..15s
heal: 35s
until: 50s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!read-proof:
    find: {mutual-exclusion: 20}
  zk/locker: {}
  zk/locker!read-proof:
    find: {mutual-exclusion: 20}
