name: lease-per-reentry
about: A holder re-enters with a shorter lease, or with a longer one, and then works until its hold ends.
needs: lease-per-call, reentry
seeds: 2
lock: {lease: 4 leases}
clients: 2
program:
  c1: [lock, work 0.05..0.1 leases, lock with lease 0.25 leases, work 0.02 leases, unlock, work 1 lease, unlock]
  c2: [wait 0.02 leases, lock with lease 0.25 leases, work 0.05 leases, lock, work 1 lease, unlock, unlock, wait 0.1 leases]
  c1/2: [wait 1.3 leases, lock, unlock]
heal: 0s
until: 6 leases
