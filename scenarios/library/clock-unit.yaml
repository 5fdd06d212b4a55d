name: clock-unit
about: >
  One client's clock returns seconds where milliseconds are expected. If clients use their own clocks, it writes
  deadlines far in the past and its lock is taken over at once. Locks that use a server's clock are unaffected.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  clock c2 unit 1s
heal: 2s
until: 4s
grace: 1500ms
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!expiry-by-client-clock:
    find: {mutual-exclusion: 50}
