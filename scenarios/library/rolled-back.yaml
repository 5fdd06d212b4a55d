name: rolled-back
about: >
  Redis restarts and loses its most recent writes, as with a log that is flushed once a second. A lock granted in that
  window is free again.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  roll back redis by 20ms..300ms at 200ms..700ms
heal: 1s
until: 4s
grace: 1500ms
implementations:
  redis/getset-repaired: &forgotten
    find: {mutual-exclusion: 50}
    why: the server lost the lock key
  redis/setnx-px: *forgotten
