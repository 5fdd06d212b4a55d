name: starved-timers
about: >
  A critical section outlasts the lease, and the lock renews in the background. For a while neither its renewal timer
  nor its loss timer fires, while the workload keeps running. Overdue timers may fire in reverse order.
lock: {name: job, lease: 300ms}
clients: 3
program:
  c1: [lock, write, work 1500ms, write, unlock]
  others: [wait 50ms..200ms, lock for 4s, write, work 50ms..200ms, write, unlock]
faults: |
  maybe 2/3 starve timers of c1 for 500ms..900ms on c1 before EVALSHA #2..3
  maybe 2/3 reorder timers of c1 for 500ms..900ms on c1 before EVALSHA #2..3
heal: 2s
until: 5s
grace: 1s
implementations:
  redis/setnx-px:
    knobs: {renew: "on"}
  redis/setnx-px!deadline-untold:
    knobs: {renew: "on"}
    find: {mutual-exclusion: 20}
    why: renewal and loss detection depend on the same timers
