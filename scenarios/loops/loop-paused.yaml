name: loop-paused
about: The leader is paused for longer than its lease.
seeds: 4
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  pause leader for 1.2..2.5 leases in its section #2..6 or on leader before * #2..6
heal: 1 bound + 3 leases
until: 3 bounds + 4 leases
