name: expiry-race
about: A holder crashes, and three clients find its expired lock at the same moment.
clients: 4
program:
  c1: [lock until answered, write, work 0.1..0.3 leases, write, unlock]
  others: [wait 1.5 leases, wait 0s..4ms, lock until answered, write, work 0.1..0.3 leases, write, unlock]
faults: |
  crash c1 silent in its section
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
