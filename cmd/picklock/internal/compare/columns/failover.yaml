name: failover
about: The primary fails right after it has granted the lock, and a replica is promoted.
replicas: 2
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  fail over server after winning request of acquire #1 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
