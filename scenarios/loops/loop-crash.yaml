name: loop-crash
about: The leader crashes, and may come back with its old identity.
seeds: 4
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  crash leader silent in its section #1..2
  maybe 1/2 restart c1 as same at 1 bound + 0..0.9 leases
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
