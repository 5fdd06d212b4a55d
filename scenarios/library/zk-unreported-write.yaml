name: zk-unreported-write
about: >
  The holder's renewal commits, and its follower is partitioned before it has reported the session to the leader. The
  session expires less than a timeout after the renewal.
server: zookeeper
replicas: 2
sync-limit: 5
lock: {name: /lock, lease: 10s}
clients: 2
program:
  c1: [wait 3s..4s, lock, work 20s, unlock]
  c2: [wait 8s, lock for 40s, work 5s, unlock]
faults: |
  cut c1-zookeeper for 30s at start
  cut c1-replica2 for 30s at start
  cut c2-replica1 for 30s at start
  slow zookeeper>replica1 by 700ms..1200ms for 10s at 6s
  cut replica1>zookeeper for 15s silent at 10400ms..10900ms
heal: 30s
until: 40s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!whole-timeout:
    find: {mutual-exclusion: 50}
  zk/locker: {}
  zk/locker!whole-timeout:
    find: {mutual-exclusion: 50}
