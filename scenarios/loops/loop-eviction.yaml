name: loop-eviction
about: Redis evicts the leader's key.
needs: redis
seeds: 2
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  evict * on server in section #1..2 of leader
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
