name: renewing-shared-handle
about: Threads contend through one handle, and each hold needs renewal.
needs: shared-handle, renewal
seeds: 8
threads: handle
strategy: mixed
settle: 2
clients: 2
program:
  c1, c1/2: [wait 0.001..0.1 leases, lock, write, work 1.2..1.8 leases, write, unlock, repeat]
  c2: [wait 0.05..0.6 leases, lock, write, work 0.005..0.03 leases, write, unlock, repeat]
heal: 0s
until: 12 leases
