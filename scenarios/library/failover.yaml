name: failover
about: >
  The Redis primary fails over right after granting the lock. The promoted replica has not replicated the key, so a
  second client acquires the lock too.
replicas: 2
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  fail over redis after winning request of acquire #1..2 of c1
heal: 1s
until: 4s
grace: 2s
implementations:
  redis/getset-repaired: &forgotten
    find: {R14: 20}
    why: replication is asynchronous, so the promoted replica lacks the lock key
  redis/pubsub: *forgotten
  redis/setnx-px: *forgotten
