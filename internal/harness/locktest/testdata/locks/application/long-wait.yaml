name: long-wait
clients: 2
program:
  c1: [lock, work 200 leases, unlock]
  c2: [wait 1 lease, lock, unlock]
heal: 200 leases
until: 210 leases
