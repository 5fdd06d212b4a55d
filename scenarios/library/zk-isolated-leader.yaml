name: zk-isolated-leader
about: >
  The holder and the leader are partitioned from the followers, which restart and elect a new leader. The old one serves
  reads and syncs until its syncLimit, which is longer than the session.
server: zookeeper
replicas: 2
sync-limit: 10
lock: {name: /lock, lease: 10s}
clients: 2
program:
  c1: [wait 3s..6s, lock, work 30s, unlock]
  c2: [wait 8s, lock for 40s, work 5s, unlock, wait 20s, lock, unlock]
faults: |
  cut c1-replica1 for 40s at start
  cut c1-replica2 for 40s at start
  cut c2-zookeeper for 40s at start
  cut zookeeper-replica1 for 30s silent at 10s
  cut zookeeper-replica2 for 30s silent at 10s
  down replica1 for 10ms at 10100ms
  down replica2 for 10ms at 10100ms
heal: 40s
until: 55s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!read-proof:
    find: {mutual-exclusion: 20}
  zk/fair-repaired!sync-proof:
    find: {mutual-exclusion: 20}
  zk/locker: {}
  zk/locker!read-proof:
    find: {mutual-exclusion: 20}
  zk/locker!sync-proof:
    find: {mutual-exclusion: 20}
