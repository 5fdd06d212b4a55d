name: missed-timeout
about: Two waiters have the same timeout, and the wall clock of one steps back.
needs: user-lock
warning: missed-timeout
seeds: 1
clients: 3
program:
  c1: [lock, work 0.95 leases, unlock]
  c2: [wait 0.05 leases, lock for 0.25 leases, unlock, wait 2 leases, lock, work 0.01 leases, unlock]
  c3: [wait 0.06 leases, lock for 0.25 leases, unlock]
faults: |
  clock c3 step -2 leases at 0.08 leases
heal: 1 lease
until: 4 leases
