name: loop-replica-partition
about: The replicas of the server are split in each way, with the leader on either side or reaching all of them.
needs: one-primary
conditions: replica-partition
seeds: 9
clients: 2
program:
  c1: [wait 0.1..0.35 leases, loop]
  c2: [wait 0.9..1 leases, loop]
heal: 1 bound + 4 leases
until: 3 bounds + 5 leases
