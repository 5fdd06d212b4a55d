name: pubsub-handover
about: >
  One waiter subscribes to the release message. Its SUBSCRIBE may be delayed, and it misses a message published before
  then.
lock: {name: job, lease: 2s}
clients: 2
program:
  c1: [lock, write, work 10ms..80ms, unlock, wait 800ms, lock, write, unlock]
  c2: [wait 5ms..10ms, lock, write, work 5ms, unlock, wait 300ms, lock, unlock]
faults: |
  maybe 1/2 delay request of c2>redis by 1ms..60ms on c2 before SUBSCRIBE
heal: 100ms
until: 3s
grace: 500ms
implementations:
  redis/pubsub:
    why: the waiter retries after subscribing, and unlock deletes and publishes atomically
  redis/pubsub!subscribe-late:
    find: {liveness: 50}
  redis/pubsub!publish-before-delete:
    find: {liveness: 50}
  redis/locker: {}
