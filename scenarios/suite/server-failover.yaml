name: server-failover
about: A replica is promoted, and may lack the latest writes.
needs: redis, user-lock
replicas: 1
seeds: 8
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  fail over server after winning request of acquire #1..3 of c1
  maybe 1/2 fail over server losing nothing at 0.05..2 leases
heal: 4 leases
until: 8 leases
