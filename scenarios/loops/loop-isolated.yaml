name: loop-isolated
about: The connections of the leader are reset for several leases.
seeds: 2
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  cut leader-server for 3..4 leases reset in section #1..2 of leader
heal: 1 bound + 4 leases
until: 3 bounds + 5 leases
