name: reentry-after-expiry
about: >
  A holder re-acquires as its lease expires, or afterwards. The GETSET lock then overwrites the next holder's key, or
  takes over its own expired lock and resets the hold count to one.
lock: {name: job, lease: 300ms}
clients: 3
program:
  c1: [lock, lock, work 50ms..400ms, lock, work 10ms, unlock, work 150ms, write, unlock, unlock]
  others: [wait 250ms..600ms, lock for 3s, write, work 50ms..200ms, write, unlock, repeat 2]
faults: |
  maybe 1/2 pause c1 for 350ms..600ms on c1 between GET and SET #1..2
heal: 1200ms
until: 3s
grace: 1s
implementations:
  redis/getset:
    find: {R6: 100, R8: 100, mutual-exclusion: 50}
    why: re-entry is a non-atomic GET and SET, and a client takes over its own expired lock like any other
  redis/getset-repaired: &entered
    faults: |
      maybe 1/2 pause c1 for 350ms..600ms on c1 before EVALSHA #3..4
  redis/getset-repaired!reentry-without-compare:
    faults: |
      delay c1>redis by 350ms..600ms on c1 before EVALSHA #3
    find: {mutual-exclusion: 100}
  redis/getset-repaired!reentry-after-loss:
    faults: |
      maybe 1/2 pause c1 for 350ms..600ms on c1 before EVALSHA #3..4
    find: {resource-fenced: 100}
