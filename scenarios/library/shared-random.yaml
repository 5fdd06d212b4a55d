name: shared-random
about: >
  Machines started from one image generate the same random bytes. Their lock values collide, so a client can mistake
  another's key for its own.
lock: {name: job, lease: 2s}
clients: 3
random: shared
program:
  others: [wait 1ms..50ms, lock for 2s, write, work 20ms..60ms, write, unlock]
heal: 0s
until: 3s
grace: 3s
implementations:
  redis/getset: {}
  redis/setnx-px:
    find: {mutual-exclusion: 20}
    why: a hold is identified only by its random value
  redis/getset-repaired: {}
