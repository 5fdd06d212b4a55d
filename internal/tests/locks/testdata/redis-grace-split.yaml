name: redis-grace-split
about: The old primary goes on for its clients after a failover, while a new process uses the new one.
server: redis
replicas: 2
clients: 3
program:
  c1: [wait 1.5 leases, lock until answered, write, work 2.8 leases, write, unlock]
  c2: [lock until answered, write, work 0.2 leases, write, unlock, repeat 14]
  c3: [wait 0.1 leases, lock until answered, write, work 2 leases, write, unlock]
faults: |
  crash c3 at start
  fail over server while the old one goes on for 3 leases at 1.8 leases
  restart c3 as new at 1.8 leases
heal: 5 leases
until: 12 leases
grace: 6 leases
black-box: true
