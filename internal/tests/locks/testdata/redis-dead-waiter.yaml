name: redis-dead-waiter
about: A release hands the lock to a waiter that has just crashed. The next one must not wait for a whole lease.
lock: {name: job, lease: 60s}
clients: 3
seeds: 1
program:
  c1: [lock, work 300ms, unlock]
  c2: [wait 50ms, lock, unlock]
  c3: [wait 100ms, lock for 4s, unlock]
faults: |
  crash c2 silent at 200ms
heal: 1s
until: 6s
