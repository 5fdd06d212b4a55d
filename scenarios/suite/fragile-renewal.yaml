name: fragile-renewal
about: One renewal fails with a connection reset.
needs: redis, renewal
seeds: 1
warning: fragile-renewal
clients: 2
program:
  c1: [lock, lead 4 leases, unlock]
  c2: [wait 0.5 leases, lock, work 0.01 leases, unlock]
faults: |
  lose renewal #3 of c1
heal: 3.9 leases
until: 8 leases
