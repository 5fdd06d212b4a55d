name: lease-per-call
about: Calls through one handle ask for a long lease and for a short one. Each must last as long as it was asked to.
needs: lease-per-call
seeds: 4
lock: {lease: 4 leases}
strategy: mixed
clients: 2
program:
  c1: [lock with lease 0.25 leases, wait 0.9 leases, unlock, wait 0.2..0.3 leases, lock, write, work 1 lease, unlock,
       lock with lease 0.25 leases, work 0.3 leases, unlock]
  c2: [wait 0.6..0.8 leases, try, work 0.02 leases, unlock, wait 0.6 leases, lock with lease 0.25 leases, work 0.3 leases, unlock,
       lock, write, work 1 lease, unlock]
heal: 0s
until: 6 leases
