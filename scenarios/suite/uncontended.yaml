name: uncontended
about: Clients take turns without contention, so every call must succeed.
seeds: 1
clients: 2
program:
  c1: [try, write, work 0.01 leases, unlock, lock for 1 lease, write, unlock, lock, write, unlock, repeat 2]
  c2: [wait 4 leases, try, write, work 0.01 leases, unlock, lock, work 0.01 leases, unlock]
heal: 0s
until: 8 leases
