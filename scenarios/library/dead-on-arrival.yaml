name: dead-on-arrival
about: >
  An acquire is delayed for longer than the lease, so the lock has expired when the call returns. For the GETSET lock,
  which computes its deadline before sending, the request is delayed; for the other locks, the reply.
lock: {name: job, lease: 300ms}
clients: 3
program:
  c1: [lock for 3s, write, work 200ms..400ms, write, unlock]
  others: [wait 350ms..600ms, lock for 3s, write, work 20ms..60ms, write, unlock, repeat 2]
faults: |
  delay c1>redis by 350ms..600ms on c1 before SETNX
heal: 800ms
until: 3s
grace: 1s
implementations:
  redis/getset:
    find: {R4: 50, mutual-exclusion: 50}
    why: the deadline is not checked after a successful acquire
  redis/getset-repaired: &slow-answer
    faults: |
      delay reply of c1>redis by 350ms..600ms on c1 before EVAL or on c1 before EVALSHA #2
  redis/setnx-px: *slow-answer
  redis/getset-repaired!no-validity-check: &unchecked
    faults: |
      delay reply of c1>redis by 350ms..600ms on c1 before EVAL
    find: {mutual-exclusion: 50}
  redis/setnx-px!no-validity-check: *unchecked
