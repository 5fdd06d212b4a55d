name: try-faults
about: Faults hit a client that makes single attempts.
seeds: 16
target: acquire
strategy: mixed
settle: 2
clients: 2
program:
  c1: [wait 0.01..0.1 leases, try, write, work 0.05..0.4 leases, write, unlock, repeat]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
