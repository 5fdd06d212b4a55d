name: loop-removed-node
about: An operator deletes the leader's node, and later another machine starts.
needs: zookeeper
warning: removed-node
seeds: 1
clients: 2
program:
  c1: [loop]
  c2: [wait 2 bounds, loop]
faults: |
  maybe 1/1 remove newest on server at 1 bound
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
