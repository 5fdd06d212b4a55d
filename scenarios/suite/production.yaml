name: production
about: go-redis has its default settings, and resends acquires and releases.
needs: redis, user-lock # the built-in locks require a client without retries
seeds: 40
target: acquire, outer-release
production: true
strategy: mixed
settle: 2
clients: 3
program:
  c1: [wait 0.001..0.05 leases, lock, write, work 0.02..0.15 leases, write, unlock, repeat]
  c2: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.05..0.3 leases, write, unlock, repeat]
  c3: [wait 0.05..0.6 leases, lock, write, work 0.005..0.03 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
