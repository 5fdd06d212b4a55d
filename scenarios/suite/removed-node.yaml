name: removed-node
about: An operator deletes the node of a waiter, and later the lock's empty directory.
needs: zookeeper, user-lock
warning: removed-node
seeds: 1
clients: 3
program:
  c1: [lock, write, work 1.6 leases, unlock]
  c2: [wait 0.1 leases, lock for 16 leases, write, work 1.6 leases, unlock]
  c3: [wait 2 leases, lock for 16 leases, write, work 0.1 leases, unlock]
faults: |
  maybe 1/1 remove newest on server at 0.3 leases
  maybe 1/1 remove newest on server at 4 leases
heal: 4.1 leases
until: 5 leases
