name: uncontended-reentry
about: A holder without rivals re-enters in each way, and must succeed.
needs: reentry
seeds: 1
clients: 2
program:
  c1: [lock, try, lock for 0.3 leases, write, unlock, unlock, write, unlock, repeat 2]
  c2: [wait 4 leases, lock, work 0.01 leases, unlock]
heal: 0s
until: 8 leases
