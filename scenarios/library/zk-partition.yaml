name: zk-partition
about: >
  A holder is silently partitioned. The server expires its session, and the next client acquires the lock. The holder
  gets no notification, and can detect the expiry only by its own clock.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 4s, write, unlock, wait 2500ms, lock, write, unlock]
  c2: [wait 50ms..200ms, lock, write, work 2500ms, write, unlock]
faults: |
  cut c1-zookeeper for 5s silent at 250ms..600ms
heal: 6s
until: 8s
grace: 4s
implementations:
  zk/fair:
    find: {Z8: 20, mutual-exclusion: 20}
    why: the hold has no deadline, so a partitioned holder continues
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!no-deadline:
    find: {mutual-exclusion: 50}
  zk/fair-repaired!error-enters:
    faults: |
      cut c2-zookeeper for 5s silent at 10ms..40ms
    find: {linearizability: 50}
