name: ignores-context
about: A waiter's context expires long before the lock is free.
seeds: 1
warning: ignores-context
clients: 2
program:
  c1: [lock, work 0.95 leases, unlock]
  c2: [wait 0.1 leases, lock for 0.05 leases, unlock, wait 1 lease, lock, work 0.01 leases, unlock]
heal: 0s
until: 3 leases
