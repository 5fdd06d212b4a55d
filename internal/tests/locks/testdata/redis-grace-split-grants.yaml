name: redis-grace-split-grants
about: The old primary goes on granting short holds after a failover, while a new process uses the new one.
server: redis
replicas: 2
clients: 2
program:
  c1: [lock until answered, write, work 0.2 leases, write, unlock, repeat 20]
  c2: [wait 0.1 leases, lock until answered, write, work 2 leases, write, unlock]
faults: |
  crash c2 at start
  fail over server while the old one goes on for 3 leases at 1.7 leases
  restart c2 as new at 1.7 leases
heal: 5 leases
until: 12 leases
grace: 6 leases
black-box: true
