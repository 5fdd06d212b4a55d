name: nested-long-hold
about: A hold must be renewed during and after a nested section.
needs: reentry, renewal
seeds: 4
strategy: mixed
settle: 2
clients: 2
program:
  c1: [lock, work 0.1..0.6 leases, lock for 1 lease, work 0.1..1.8 leases, unlock, lead 1.5..2 leases, write, unlock, wait 0.1 leases, repeat 2]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
heal: 0s
until: 10 leases
