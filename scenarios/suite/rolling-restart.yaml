name: rolling-restart
about: Every server restarts with its data, and then every client in turn.
seeds: 8
strategy: mixed
settle: 2
clients: 3
program:
  c1: [wait 0.01..0.2 leases, lock, write, work 0.05..1.5 leases, write, unlock, repeat]
  c2, c3: [wait 0.05..0.6 leases, lock, write, work 0.005..0.03 leases, write, unlock, repeat]
faults: |
  maybe 1/1 down server for 0.02..0.2 leases at 0.1..2 leases
  maybe 1/2 restart c1 as same at 2..2.3 leases
  maybe 1/2 restart c2 as new at 2.3..2.6 leases
  maybe 1/2 restart c3 as same at 2.6..2.9 leases
heal: 3 leases
until: 8 leases
