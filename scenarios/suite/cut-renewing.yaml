name: cut-renewing
about: A renewing holder has a slow link and is then partitioned, or the server ends its lease early.
needs: renewal
seeds: 16
clients: 3
program:
  c1: [lock for 16 leases, write, work 2..4 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  slow c1-server by 0.05..0.3 leases for 4 leases at start
  cut c1-server for 1.5..3 leases silent before renewal #2..6 of c1
  maybe 1/2 clock server step +1..+2 leases at 0.05..3 leases
heal: 4 leases
until: 8 leases
