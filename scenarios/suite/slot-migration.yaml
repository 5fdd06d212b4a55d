name: slot-migration
about: The lock's hash slot migrates to another shard.
needs: cluster
seeds: 10
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  migrate slots of server for 0.05..2 leases in section #1..2 of c1
heal: 4 leases
until: 6 leases
