name: redis-unconfirmed-handoff
about: A waiter gets the lock in a message, but cannot reach the server to confirm it.
lock: {name: job, lease: 10s}
clients: 3
seeds: 3
program:
  c1: [lock, work 300ms, unlock]
  c2: [wait 50ms, lock, write, work 6s, unlock]
  c3: [wait 100ms, lock, write, work 500ms, write, unlock]
faults: |
  cut c2>redis for 8s silent at 200ms
heal: 9s
until: 12s
