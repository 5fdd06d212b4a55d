name: swarm
about: >
  Each seed draws a subset of the fault kinds and injects each once or repeatedly, for short or long periods. Clock
  faults and server data loss are excluded, because no lease survives them.
lock: {name: job, lease: 500ms}
clients: 4
swarm: all but clock step, clock offset, clock drift, clock jitter, clock unit
program:
  others: [wait 1ms..100ms, lock for 3s, write, work 10ms..300ms, write, unlock until answered, repeat 4]
heal: 4s
until: 5s
grace: 2500ms # the client's timeout for a reply that is lost just before the heal, and one lease
implementations:
  redis/getset:
    find: {mutual-exclusion: 50}
    why: the pool includes the faults that trigger its bugs
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/locker: {}
