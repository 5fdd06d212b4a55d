name: query-faults
about: Each kind of fault hits a query, while another client holds the lock.
needs: queries
seeds: 40
target: query
strategy: mixed
clients: 2
program:
  c1: [wait 0.2..0.3 leases, query, query, wait 0.05..0.2 leases, query, lock, query, work 0.1..0.3 leases, query, unlock]
  c2: [lock, work 0.9 leases, unlock, wait 0.5..1 leases, query]
heal: 4 leases
until: 8 leases
