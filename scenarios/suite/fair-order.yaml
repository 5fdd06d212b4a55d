name: fair-order
about: One waiter comes early in a hold and three come late. The early one must be next.
needs: fair
seeds: 6
clients: 5
program:
  c1: [lock, write, work 0.9 leases, unlock]
  c2: [wait 0.05..0.1 leases, lock, write, work 0.05 leases, unlock]
  others: [wait 0.65..0.85 leases, lock, write, work 0.05 leases, unlock]
heal: 0s
until: 8 leases
