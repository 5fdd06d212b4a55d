name: self-blocking
about: The reply to an uncontended acquire is lost, and the client may try again.
needs: redis
seeds: 1
warning: self-blocking
production: true
clients: 3
program:
  c1: [lock, work 0.01 leases, unlock]
  c2, c3: [wait 4 leases, lock, work 0.01 leases, unlock]
faults: |
  lose reply to winning request of acquire of c1
heal: 1 lease
until: 8 leases
