name: alike-identities
about: >
  The owners are threads 1, 11 and 111 of one process, so their IDs are prefixes of each other. A lock that compares
  only part of an ID confuses them.
lock: {name: job, lease: 2s}
clients: 3
identity: prefixes
program:
  others: [wait 1ms..50ms, lock for 2s, write, work 20ms..60ms, write, unlock, repeat 2]
heal: 0s
until: 3s
grace: 3s
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
  redis/setnx-px: {}
