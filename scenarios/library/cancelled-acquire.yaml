name: cancelled-acquire
about: >
  An acquire times out after its request is executed and before the reply arrives. In half of the seeds a second
  client's call is cancelled too. A leftover key must not block the other clients until the lease expires.
lock: {name: job, lease: 2s}
clients: 3
program:
  c1: [lock for 1s, write, work 50ms, unlock until answered]
  others: [wait 20ms..100ms, lock for 4s, write, work 20ms..50ms, write, unlock until answered, repeat 2]
faults: |
  cancel call of c1 as timeout on c1 after EVAL
  maybe 1/2 cancel call of c2 on c2 before EVALSHA #2..4
heal: 400ms
until: 3s
grace: 500ms
implementations:
  redis/getset:
    faults: |
      cancel call of c1 as timeout on c1 after SETNX
      maybe 1/2 cancel call of c2 on c2 before GET #1..6
    find: {R16: 20, liveness: 20}
    why: a cancelled acquire does not delete the key that it wrote
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!no-cleanup-after-unknown:
    find: {liveness: 20}
