name: server-clock
about: The clock of a server jumps forward or back.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  maybe 1/2 clock server step +0.3..+2 leases at 0.05..2 leases
  maybe 1/2 clock server step -1.5 leases at 0.05..2 leases
  maybe 1/2 crash c1 before release #1..3
heal: 4 leases
until: 8 leases
