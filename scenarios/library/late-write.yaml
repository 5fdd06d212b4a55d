name: late-write
about: >
  A holder is paused as it sends a write. The write arrives after the lease has expired, when another client has
  acquired the lock. No lock can prevent this; only a resource that checks fencing tokens can reject the write.
lock: {name: job, lease: 500ms}
clients: 2
program:
  c1: [lock, work 20ms..100ms, write, unlock]
  c2: [wait 50ms..200ms, lock for 3s, write, work 200ms..600ms, write, unlock]
faults: |
  pause c1 for 600ms..900ms on c1 before WRITE
heal: 1500ms
until: 3s
grace: 1s
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
