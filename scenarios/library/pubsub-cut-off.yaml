name: pubsub-cut-off
about: >
  A waiter's subscription connection breaks. It misses all messages published before it resubscribes.
lock: {name: job, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 60ms..200ms, unlock, wait 800ms, lock, write, unlock]
  c2: [wait 5ms..10ms, lock until answered, write, work 5ms, unlock, wait 300ms, lock, unlock]
faults: |
  cut c2-redis for 5ms..50ms reset at 20ms..50ms
heal: 150ms
until: 3s
grace: 500ms
implementations:
  redis/pubsub:
    why: the waiter detects the broken subscription, retries and resubscribes
  redis/pubsub!broken-subscription-ignored:
    find: {liveness: 20}
  redis/locker: {}
