name: pubsub-lost-message
about: >
  The release message to a waiter is lost and is not redelivered.
lock: {name: job, lease: 500ms}
clients: 2
program:
  c1: [lock, write, work 20ms..100ms, unlock]
  c2: [wait 5ms..15ms, lock, write, work 5ms..20ms, unlock]
faults: |
  lose event of c2>redis on c2 after SUBSCRIBE
heal: 450ms
until: 3s
grace: 700ms
implementations:
  redis/pubsub:
    why: the waiter retries when the holder's lease would expire, at the latest
  redis/pubsub!no-fallback-timer:
    find: {liveness: 20}
  redis/locker: {}
