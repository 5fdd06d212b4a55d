name: loop-failover
about: A replica is promoted, and may lack the leader's key.
needs: redis
replicas: 1
seeds: 3
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  fail over server in section #1..2 of leader or on c1 after * #1..3
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
