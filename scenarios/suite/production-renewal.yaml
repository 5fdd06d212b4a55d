name: production-renewal
about: go-redis has its default settings, so a renewal can block for longer than the lease.
needs: redis, renewal, user-lock # the built-in locks require a client without retries
seeds: 20
target: renewal
production: true
settle: 1
strategy: mixed
clients: 2
program:
  c1: [wait 0.001..0.05 leases, lock, write, lead 1.5..2.5 leases, write, unlock, repeat]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
heal: 5 leases
until: 8 leases
