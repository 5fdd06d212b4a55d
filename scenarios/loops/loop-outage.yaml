name: loop-outage
about: The server is down, for less or more than a lease.
seeds: 4
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  down server for 0.2..2 leases at 1 bound + 0..0.9 leases
heal: 1 bound + 3 leases
until: 3 bounds + 4 leases
