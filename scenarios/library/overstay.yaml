name: overstay
about: >
  A critical section outlasts the lease, without any faults. If the holder does not check its lease, it overlaps with
  the next holder.
lock: {name: job, lease: 200ms}
clients: 2
program:
  c1: [lock, write, work 250ms..400ms, write, unlock]
  c2: [wait 10ms..100ms, lock for 2s, write, work 20ms..60ms, write, unlock]
heal: 0s
until: 2s
grace: 1s
implementations:
  redis/getset:
    find: {R13: 20, mutual-exclusion: 20}
    why: the holder does not check its lease
  redis/getset-repaired: {}
  redis/setnx-px: {}
