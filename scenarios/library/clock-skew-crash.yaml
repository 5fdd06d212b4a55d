name: clock-skew-crash
about: >
  A client whose clock is many leases ahead acquires the lock and crashes. If it has written an expiry time from its own
  clock, the lock stays blocked for the lease plus the skew.
lock: {name: job, lease: 100ms}
clients: 2
program:
  c1: [lock, work 1s, unlock]
  c2: [wait 20ms..40ms, lock for 1500ms, write, unlock]
faults: |
  clock c1 offset +2s..10s
  crash c1 at 50ms
heal: 100ms
until: 1s
grace: 600ms
implementations:
  redis/getset: {}
  redis/getset-classic:
    find: {R37: 20, liveness: 20}
    why: the expiry time comes from the crashed client's clock
    knobs: {retry: 20ms}
  redis/getset-repaired: {}
