name: abandoned
about: >
  The last client to use a lock crashes as it acquires it, and no client requests the lock again. The key must expire by
  itself, or unused keys accumulate on the server.
lock: {name: job, lease: 500ms}
clients: 3
program:
  c1: [wait 150ms..250ms, lock, work 300ms, unlock]
  others: [wait 1ms..10ms, lock, write, work 10ms..40ms, unlock, wait 3s]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVALSHA
heal: 300ms
until: 4s
grace: 1s
implementations:
  redis/getset:
    find: {R20: 20, liveness: 20}
    why: the deadline is stored in the value, and the key has no TTL
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!record-without-ttl:
    find: {liveness: 20}
