name: eviction
about: Redis evicts the key of a held lock.
needs: redis, user-lock
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  evict * on server in section #1..2 of c1
heal: 4 leases
until: 6 leases
