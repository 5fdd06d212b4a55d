name: refused-writes
about: Redis refuses all writes for a moment, also deletions, and goes on serving reads.
needs: redis, user-lock
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.5 leases, write, unlock, repeat]
faults: |
  noreplicas server for 0.02..0.3 leases before release #1..2 of c1
  misconf server for 0.02..0.5 leases at 0.05..2 leases
heal: 4 leases
until: 6 leases
