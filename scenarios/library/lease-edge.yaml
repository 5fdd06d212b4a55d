name: lease-edge
about: >
  A holder that is about to release is paused briefly, within milliseconds of the end of its lease.
lock: {name: job, lease: 200ms}
clients: 3
program:
  c1: [lock, write, work 185ms..200ms, unlock]
  others: [wait 100ms..200ms, lock for 2s, write, work 20ms..60ms, write, unlock]
faults: |
  pause c1 for 20ms..60ms at deadline of c1 -3ms..+1ms
heal: 600ms
until: 2s
grace: 1s
implementations:
  redis/getset:
    find: {mutual-exclusion: 50}
    why: GET and DEL are separate commands, and the lease can expire between them
  redis/getset-repaired: &before
    faults: |
      pause c1 for 20ms..60ms at deadline of c1 -12ms..-3ms
  redis/setnx-px: *before
