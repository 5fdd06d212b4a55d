name: renewal
about: >
  Critical sections can outlast the lease, and the lock renews in the background. Renewal must keep the hold alive even
  if a request is delayed, and must stop on release.
lock: {name: job, lease: 300ms}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..900ms, write, unlock, wait 10ms..400ms, repeat 2]
faults: |
  maybe 1/2 delay c1>redis by 20ms..90ms on c1 before EVALSHA #2..6
heal: 1s
until: 5s
grace: 1s
implementations:
  redis/locker: {}
  redis/setnx-px:
    knobs: {renew: "on"}
  redis/setnx-px!renewal-never-stopped:
    knobs: {renew: "on"}
    find: {liveness: 50}
