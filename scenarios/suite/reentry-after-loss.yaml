name: reentry-after-loss
about: A holder is paused or partitioned beyond its lease, and then re-enters.
needs: reentry
seeds: 16
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, work 0.01 leases, wait 1.3..2 leases, lock, write, work 0.1..0.3 leases, unlock, work 0.1..0.3 leases, write, unlock, wait 0.1 leases, repeat]
  c2: [wait 0.05..0.5 leases, lock, write, work 0.2..0.8 leases, write, unlock, repeat]
faults: |
  maybe 1/2 pause c1 for 1.3..1.6 leases in its section
  maybe 1/2 cut c1-server for 1.3 leases silent in section of c1
heal: 3 leases
until: 8 leases
