name: pubsub-holder-gone
about: >
  The holder crashes. Its lease expires, and no release message is published.
lock: {name: job, lease: 500ms}
clients: 3
program:
  c1: [lock, work 1s, unlock]
  others: [wait 5ms..15ms, lock, write, work 5ms..20ms, unlock]
faults: |
  crash c1 at 20ms..300ms
heal: 350ms
until: 3s
grace: 1s
implementations:
  redis/pubsub:
    why: a waiter sleeps no longer than the holder's remaining lease
  redis/pubsub!no-fallback-timer:
    find: {liveness: 20}
  redis/locker: {}
