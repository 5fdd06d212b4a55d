name: queries
about: Holders, their fellow threads and others ask about the lock before, during and after holds, and long after an expiry.
needs: queries
seeds: 4
strategy: mixed
clients: 3
program:
  c1: [wait 0.2..0.3 leases, query, lock, query, work 0.3..0.5 leases, query, unlock, query, wait 0.3..0.5 leases, query, lock,
       wait 1.6..1.8 leases, query, wait 0.6 leases, query, unlock]
  c1/2, c2: [wait 0.1..0.3 leases, query, repeat 24]
  c3: [wait 1.9..2 leases, lock, query, work 0.2 leases, unlock, wait 3 leases, lock, wait 3.2 leases, wait 4s, query, unlock]
heal: 0s
until: 12 leases
