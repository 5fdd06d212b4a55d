name: client-clock
about: >
  One client's clock is ahead by more than the lease. If clients check expiry against their own clocks, it takes over a
  valid lock. Locks that use a server's clock are unaffected.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  clock c2 offset +1500ms..10s
heal: 0s
until: 4s
grace: 1500ms
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!expiry-by-client-clock:
    find: {mutual-exclusion: 50}
