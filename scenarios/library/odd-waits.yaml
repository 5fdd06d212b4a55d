name: odd-waits
about: >
  Clients acquire with edge-case timeouts: zero, negative and the maximum duration.
lock: {name: job, lease: 1s}
clients: 4
program:
  c1: [lock, write, work 20ms..60ms, write, unlock, repeat 3]
  c2: [wait 1ms..50ms, lock for 0s, write, work 10ms, unlock, wait 5ms..30ms, lock for 0s, write, unlock, repeat 2]
  c3: [wait 1ms..50ms, lock for -1s, write, work 10ms, unlock, wait 5ms..30ms, lock for -2540400h, write, unlock]
  c4: [wait 1ms..50ms, lock for 2562047h47m16.854775807s, write, work 10ms, write, unlock]
heal: 0s
until: 3s
grace: 2s
implementations:
  redis/getset:
    find: {truthful-refusal: 20}
    why: with a negative timeout the acquire fails without contacting the server
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/locker: {}
