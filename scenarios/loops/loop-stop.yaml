name: loop-stop
about: The leader is told to stop, between two requests or during one.
seeds: 6
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  cancel caller of leader in its section #2..6 or on leader after * #2..4
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
