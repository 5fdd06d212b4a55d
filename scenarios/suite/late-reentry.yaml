name: late-reentry
about: Faults hit a re-entry late in the lease, and the holder then relies on the extended lease.
needs: reentry
seeds: 24
target: re-entry
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, work 0.3..0.9 leases, lock for 1 lease, write, work 0.3..1.1 leases, unlock, work 0.5..1 leases, write, unlock, wait 0.1 leases, repeat]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.1..0.6 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
