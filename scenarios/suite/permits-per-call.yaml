name: permits-per-call
about: Clients take one permit or two. Two must be taken together, and both be returned.
needs: permits, permits-per-call
lock: {lease: 60s}
seeds: 12
strategy: mixed
clients: 3
program:
  c1: [wait 0s..4ms, lock with 2 permits, work 50ms..300ms, unlock, lock, work 50ms..300ms, unlock, repeat 3]
  others: [wait 0s..4ms, lock with 2 permits, work 50ms..300ms, unlock, wait 0s..200ms, lock, work 50ms..300ms, unlock, repeat 3]
heal: 0s
until: 30s
grace: 10s
