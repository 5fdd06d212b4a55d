name: paused
about: A holder is paused for longer than its lease, in its critical section or as it sends a request.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  maybe 1/2 pause holder for 1.2..2.5 leases in its section #1..6
  maybe 1/2 pause holder for 1.2..2.5 leases before write #1..6
  maybe 1/2 pause holder for 1.2..2.5 leases before release #1..4
heal: 4 leases
until: 8 leases
