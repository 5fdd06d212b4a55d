name: cleanup-faults
about: An acquire fails after it took effect, and each kind of fault hits its cleanup.
seeds: 40
target: clean-up
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, write, work 0.2..0.6 leases, write, unlock, wait 0.001..0.05 leases, repeat]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
heal: 3 leases
until: 8 leases
