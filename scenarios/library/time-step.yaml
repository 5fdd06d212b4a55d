name: time-step
about: >
  The time server's clock jumps. After a forward step, a held lock looks expired. After a backward step between a GETSET
  and the check of the old value, the client that took over concludes that it failed.
lock: {name: job, lease: 1s}
clients: 4
program:
  c1: [lock, work 2s, unlock]
  c2: [wait 1005ms..1010ms, try, write, work 100ms..300ms, write, unlock]
  others: [wait 1020ms..1100ms, lock for 4s, write, work 100ms..300ms, write, unlock, repeat 3]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL
  maybe 1/2 clock timeserver step -5s..-500ms on c2 after GETSET
  maybe 1/2 clock timeserver step +2s..10s at 1200ms..1800ms
heal: 2s
until: 5s
grace: 800ms
implementations:
  redis/getset:
    find: {R12: 50, R17: 50, mutual-exclusion: 50}
    why: the lock trusts the time server
  redis/getset-repaired: &independent
    faults: |
      crash c1 on c1 after EVAL
      maybe 1/2 clock timeserver step -5s..-500ms at 1s..1100ms
      maybe 1/2 clock timeserver step +2s..10s at 1200ms..1800ms
  redis/setnx-px: *independent
