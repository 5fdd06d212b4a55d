name: redis-clock-step
about: >
  The Redis clock jumps forward while the lock is held, so the key expires early and another client acquires it. No
  lease-based lock can detect this in time; a resource that checks fencing tokens stays safe.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..600ms, write, unlock, repeat 3]
faults: |
  clock redis step +1s..10s at 50ms..800ms
heal: 1s
until: 4s
grace: 1500ms
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
