name: empty-restart
about: >
  Redis restarts without its data while the lock is held. The lock key is lost, so a second client acquires the lock too,
  unless it waits for a lease. Fencing tokens repeat if they come from a counter alone.
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..400ms, write, unlock, repeat 3]
faults: |
  restart redis empty at 100ms..700ms
heal: 1s
until: 4s
grace: 1500ms
implementations:
  redis/getset:
    find: {mutual-exclusion: 50}
    why: the server lost the lock key
  redis/getset-repaired: &forgotten
    find: {mutual-exclusion: 50}
    why: the server lost the lock key
  redis/setnx-px: *forgotten
