name: extend-faults
about: Every kind of fault is injected into an extension.
needs: extension
seeds: 76
target: renewal
strategy: mixed
settle: 1
clients: 2
program:
  c1: [wait 0.001..0.05 leases, lock, work 0.2..0.6 leases, extend, work 0.2..0.6 leases, extend, write, work 0.7..1.1 leases, unlock, repeat]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
heal: 5 leases
until: 8 leases
