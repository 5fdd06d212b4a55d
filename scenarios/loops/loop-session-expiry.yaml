name: loop-session-expiry
about: ZooKeeper expires the session of the leader, or of another machine.
needs: zookeeper
seeds: 4
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  expire session of leader in its section #1..2
  maybe 1/2 expire session of c2 at 1 bound + 0..0.9 leases
  maybe 1/2 expire session of c3 at 1 bound + 0..0.9 leases
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
