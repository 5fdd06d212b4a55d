name: sequence-overflow
about: The lock's directory has had so many children that its sequence counter reaches its end.
needs: zookeeper, user-lock
conditions: counter-end
warning: sequence-overflow
seeds: 2
clients: 3
program:
  c1: [lock, work 0.01 leases, unlock, wait 1 lease, lock, write, work 0.5 leases, write, unlock]
  others: [wait 1.1..1.3 leases, lock for 16 leases, write, work 0.1 leases, write, unlock]
heal: 0.9 leases
until: 3 leases
