name: redis-clock-back
about: >
  The Redis clock steps back by 10s, and a holder crashes. A key written before the step expires that much later. No
  lock can prevent the delay, and it is not a violation.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..600ms, write, unlock, repeat 3]
faults: |
  clock redis step -10s at 50ms..800ms
  crash holder silent at 100ms..900ms
heal: 1s
until: 4s
grace: 1500ms
implementations:
  redis/getset-repaired: {}
  redis/setnx-px: {}
