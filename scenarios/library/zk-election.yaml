name: zk-election
about: >
  Clients elect a leader through the lock's queue. A leader is partitioned, and in half of the seeds one crashes; the
  next client leads once the session expires. A leader acts until its lock signals the loss, which must happen first.
server: zookeeper
lock: {name: /leader, lease: 2s}
clients: 3
program:
  others: [wait 1ms..200ms, lock, write, lead 1s..6s, write, unlock, repeat]
faults: |
  cut holder-zookeeper for 3s..6s silent in section #1..3 of holder
  maybe 1/2 crash holder silent in its section #2..5
heal: 8s
until: 12s
grace: 4s
implementations:
  zk/fair:
    find: {mutual-exclusion: 20}
    why: the holder is not notified when its session expires
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!no-loss-report:
    find: {one-leader: 20}
