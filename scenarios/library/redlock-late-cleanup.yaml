name: redlock-late-cleanup
about: >
  An attempt fails, and its cleanup request to one server is delayed. It can arrive after a later attempt of the same
  call has succeeded.
servers: 3
lock: {name: job, lease: 2s}
clients: 3
program:
  c1: [lock, work 20ms..50ms, unlock]
  c2: [wait 1ms..3ms, lock, write, work 500ms, write, unlock]
  c3: [wait 150ms..200ms, lock for 3s, write, work 50ms..150ms, write, unlock, repeat 2]
faults: |
  slow c1-redis1 by 5ms for 50ms at 0s
  delay c2>redis1 by 80ms..300ms on c2 before EVAL #2
heal: 1s
until: 4s
grace: 2s
implementations:
  redis/redlock:
    why: each attempt uses a new value, so its cleanup cannot delete a later attempt's key
  redis/redlock!id-reused:
    find: {mutual-exclusion: 50}
