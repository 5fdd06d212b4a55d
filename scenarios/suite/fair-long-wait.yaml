name: fair-long-wait
about: Waiters arrive one by one during a hold of many leases, and must keep their places.
needs: fair, renewal
seeds: 6
clients: 4
program:
  c1: [lock, write, work 4..24 leases, write, unlock]
  c2: [wait 0.1..0.5 leases, lock, write, work 0.1 leases, unlock]
  others: [wait 1..9 leases, lock, write, work 0.1 leases, unlock]
heal: 0s
until: 30 leases
