name: redlock-late-release
about: >
  A release is delayed beyond the lease, and arrives when another client may hold the lock.
servers: 3
lock: {name: job, lease: 300ms}
clients: 4
program:
  c1: [lock, work 50ms..250ms, unlock]
  others: [wait 10ms..100ms, lock for 3s, write, work 50ms..150ms, write, unlock, repeat 2]
faults: |
  pause c1 for 350ms..700ms on c1 before EVAL #4 or on c1 before EVALSHA #7
heal: 1s
until: 3s
grace: 1s
implementations:
  redis/redlock:
    why: a release deletes a key only if it has the value of that hold
  redis/redlock!release-without-compare:
    faults: |
      delay c1>redis1 by 350ms..700ms on c1 before EVAL #2
      delay c1>redis2 by 350ms..700ms on c1 before EVAL #2
      delay c1>redis3 by 350ms..700ms on c1 before EVAL #2
    find: {mutual-exclusion: 50}
