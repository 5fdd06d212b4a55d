name: time-jitter
about: >
  Each reading of the time server is off by up to half a second, so a lock with a one-second lease can look expired
  while it is held.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  clock timeserver jitter 300ms..500ms
heal: 2s
until: 4s
grace: 1500ms
implementations:
  redis/getset:
    find: {mutual-exclusion: 50}
    why: the lock trusts the time server, and reads it twice for one decision
  redis/getset-repaired: {}
  redis/setnx-px: {}
