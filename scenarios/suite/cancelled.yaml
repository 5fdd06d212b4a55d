name: cancelled
about: Calls are cancelled before and after their request is executed.
seeds: 4
clients: 4
program:
  c1, c2: [wait 0.002..0.2 leases, lock, write, work 0.02..0.3 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  cancel call of c1 before acquire #1..4
  maybe 1/2 cancel call of c2 as timeout after winning request of acquire #1..4
  maybe 1/2 cancel call of c3 before release #1..3
  maybe 1/2 cancel call of next at 0.1..1 leases
heal: 4 leases
until: 8 leases
