name: slow-decrement
about: >
  A holder with a hold count of two is paused during its inner release, until another client has taken over. The GETSET
  lock then writes back its old value with the expired deadline, so a third client can take over at once.
lock: {name: job, lease: 300ms}
clients: 4
program:
  c1: [lock, lock, work 50ms..250ms, unlock, unlock]
  others: [wait 10ms..100ms, lock for 3s, write, work 100ms..200ms, write, unlock, repeat 2]
faults: |
  pause c1 for 350ms..600ms on c1 between GET and SET #2
heal: 1s
until: 3s
grace: 1s
implementations:
  redis/getset:
    find: {R7: 50, mutual-exclusion: 50}
    why: the hold count is decremented by a non-atomic read-modify-write
  redis/getset-repaired:
    faults: |
      pause c1 for 350ms..600ms on c1 before EVALSHA #3
