name: redis-grace-lagging-replica
about: The promoted replica has the ledger, but not the latest hold.
server: redis
replicas: 2
clients: 3
program:
  c1: [wait 1.5 leases, lock until answered, write, work 2 leases, write, unlock]
  c2: [wait 1.7 leases, lock until answered, write, work 0.3 leases, write, unlock]
  c3: [lock until answered, unlock]
faults: |
  cut server-replica2 for 1 leases silent at 1.3 leases
  cut c1-server for 2 leases silent in section of c1
  cut c1-replica2 for 2 leases silent in section of c1
  fail over server to replica2 in section of c1
heal: 5 leases
until: 12 leases
grace: 6 leases
black-box: true
