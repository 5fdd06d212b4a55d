name: readers-leases
about: A reader with a short lease joins one with a long lease, and a writer comes when the short one is over.
needs: readers, redis
lock: {lease: 4 leases}
differ: {c2: {lease: 0.25 leases}}
seeds: 6
clients: 3
program:
  c1: [read lock, work 0.8..0.9 leases, unlock]
  c2: [wait 0.01..0.1 leases, read lock, work 0.01..0.1 leases, unlock]
  c3: [wait 0.4..0.5 leases, lock, write, work 0.05 leases, write, unlock]
faults: |
  maybe 1/2 crash c2 in its section
heal: 1 lease
until: 2 leases
