name: pubsub-crowd
about: >
  Several waiters subscribe to the release message, which wakes all of them. It may be duplicated, or delayed until the
  lock has a new holder.
lock: {name: job, lease: 1s}
clients: 4
program:
  others: [wait 1ms..20ms, lock for 4s, write, work 5ms..40ms, write, unlock, repeat 4]
faults: |
  maybe 1/2 delay event of c2>redis by 5ms..80ms at 10ms..100ms
  maybe 1/2 delay event of c3>redis by 5ms..80ms at 10ms..100ms
  maybe 1/2 repeat event of c4>redis after 1ms..100ms at 10ms..100ms
heal: 300ms
until: 5s
grace: 1200ms
implementations:
  redis/pubsub:
    why: a message only triggers another attempt
  redis/pubsub!message-is-grant:
    find: {mutual-exclusion: 20}
  redis/locker: {}
