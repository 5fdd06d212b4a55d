name: same-identity
about: >
  Two machines cloned from one image have the same MAC address, process ID and thread ID. The GETSET lock treats them as
  one owner, so one re-enters the other's hold. No faults are injected.
lock: {name: job, lease: 2s}
clients: 2
identity: shared
program:
  others: [wait 1ms..50ms, lock for 2s, write, work 20ms..60ms, write, unlock, repeat 3]
heal: 0s
until: 3s
grace: 1s
implementations:
  redis/getset:
    find: {R10: 20, mutual-exclusion: 20}
    why: the owner ID consists of values that clones share
  redis/getset-repaired: {}
  redis/setnx-px: {}
  redis/getset-repaired!owner-by-name-only:
    find: {mutual-exclusion: 20}
