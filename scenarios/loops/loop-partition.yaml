name: loop-partition
about: The leader is partitioned for several leases. All machines have the same process ID, as in containers.
pid: shared
seeds: 4
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  cut leader-server for 3..4 leases silent in section #1..2 of leader
heal: 1 bound + 4 leases
until: 3 bounds + 5 leases
