name: loop-sequence-overflow
about: The lock's directory has had so many children that its sequence counter reaches its end.
needs: zookeeper
conditions: counter-end
warning: sequence-overflow
seeds: 2
clients: 3
program:
  c1: [loop]
  others: [wait 4..4.3 leases, loop]
faults: |
  cancel caller of c1 at 1 lease
heal: 4 leases
until: 2 bounds + 5 leases
