name: split-servers
about: Each client reaches only some of the servers, and starts while that is so.
needs: majority
seeds: 24
settle: 1
clients: 3
program:
  others: [wait 0.001..0.2 leases, lock for 16 leases, write, work 0.3..0.6 leases, write, unlock, repeat]
faults: |
  maybe 1/2 cut c1-server for 2 leases reset at start
  maybe 1/2 cut c2-server for 2 leases reset at start
  restart c1 as new at 0.01 leases
  maybe 1/2 restart c2 as new at 0.01..0.5 leases
heal: 2.5 leases
until: 8 leases
