name: paused-holder
about: >
  A client is paused for longer than the lease: in its critical section, as it sends a write, or (GETSET lock only)
  between a GETSET and the check of the old value. With the GETSET lock the first holder may also crash.
lock: {name: job, lease: 500ms}
clients: 4
program:
  c1: [lock, write, work 100ms..400ms, write, unlock, repeat 2]
  c2: [wait 480ms..510ms, lock for 4s, write, work 20ms..60ms, write, unlock, repeat 3]
  others: [wait 480ms..510ms, lock for 4s, write, work 20ms..60ms, write, unlock, repeat 3]
faults: |
  maybe 1/2 crash c1 on c1 after SETNX
  maybe 1/2 pause c2 for 600ms..1200ms on c2 after GETSET
  maybe 1/2 pause holder for 600ms..1200ms at 50ms..300ms
  maybe 1/2 pause c1 for 600ms..1200ms on c1 before WRITE #1..2
heal: 2s
until: 5s
grace: 1s
implementations:
  redis/getset:
    find: {R11: 200, R13: 50, mutual-exclusion: 50}
    why: the holder does not check its lease
  redis/getset-repaired: &stood-still
    faults: &stops |
      maybe 1/2 pause holder for 600ms..1200ms at 50ms..300ms
      maybe 1/2 pause c1 for 600ms..1200ms on c1 before WRITE #1..2
  redis/setnx-px: *stood-still
  redis/getset-repaired!token-reused: &unfenced
    faults: *stops
    find: {token-order: 50}
  redis/setnx-px!token-reused: *unfenced
  redis/getset-repaired!no-loss-report:
    faults: *stops
    find: {release: 50}
