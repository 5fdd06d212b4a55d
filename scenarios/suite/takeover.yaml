name: takeover
about: A holder crashes, and several clients find its expired lock at the same moment.
seeds: 24
strategy: mixed
clients: 4
program:
  c1: [lock, work 0.1 leases, unlock]
  others: [wait 1.5 leases, wait 0s..4ms, lock, write, work 0.02..0.05 leases, write, unlock]
faults: |
  crash c1 silent in its section
heal: 1.2 leases
until: 4 leases
