name: production-reentry
about: go-redis has its default settings, and resends the requests of nested calls.
needs: redis, reentry, user-lock # the built-in locks require a client without retries
seeds: 72
target: inner-release, re-entry, acquire, outer-release
production: true
strategy: mixed
settle: 2
clients: 2
program:
  c1: [wait 0.001..0.05 leases, lock, write, work 0.01..0.1 leases, lock for 1 lease, write, work 0.01..0.2 leases, unlock, work 0.05..0.3 leases, write, unlock, repeat]
  c2: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.05..0.3 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
