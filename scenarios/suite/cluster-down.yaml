name: cluster-down
about: Another shard has no primary for a moment, so the lock's own answers CLUSTERDOWN.
needs: cluster
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.5 leases, write, unlock, repeat]
faults: |
  clusterdown server for 0.1..0.5 leases before release #1..2 of c1
  maybe 1/2 clusterdown server for 0.1..1.5 leases at 0.05..2 leases
heal: 4 leases
until: 6 leases
