name: cut-holding
about: A holder has a slow link, and is then partitioned for longer than the lease.
seeds: 4
clients: 3
program:
  c1: [lock for 16 leases, write, work 0.02..0.3 leases, write, work 1.7..3 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.5..3 leases, write, work 0.1 leases, write, unlock, repeat]
faults: |
  maybe 1/2 slow c1-server by 0.05..0.4 leases for 2 leases at start
  cut c1-server for 1.5..3 leases silent after write #1..3 of c1
heal: 4 leases
until: 8 leases
