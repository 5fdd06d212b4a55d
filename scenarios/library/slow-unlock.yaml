name: slow-unlock
about: >
  A holder is paused during its release, until its lease has expired and another client has taken over. The GETSET lock
  has already checked the owner, and deletes the new holder's key.
lock: {name: job, lease: 300ms}
clients: 4
program:
  c1: [lock, work 50ms..250ms, unlock]
  others: [wait 10ms..100ms, lock for 3s, write, work 50ms..150ms, write, unlock, repeat 2]
faults: |
  pause c1 for 350ms..700ms on c1 between GET and DEL
heal: 1s
until: 3s
grace: 1s
implementations:
  redis/getset:
    find: {R5: 50, mutual-exclusion: 50}
    why: GET and DEL are separate commands, and the lease can expire between them
  redis/getset-repaired: &held-back
    faults: |
      pause c1 for 350ms..700ms on c1 before EVAL #2 or on c1 before EVALSHA #3
  redis/setnx-px: *held-back
  redis/getset-repaired!release-without-compare: &freed
    faults: |
      delay c1>redis by 350ms..700ms on c1 before EVAL #2 or on c1 before EVALSHA #3
    find: {mutual-exclusion: 50}
  redis/setnx-px!release-without-compare: *freed
