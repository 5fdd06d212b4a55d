name: loop-stop-early
about: A loop is told to stop while it waits for the reply to one of its first requests.
seeds: 4
clients: 3
program:
  c1: [loop]
  others: [wait 0.1..0.3 leases, loop]
faults: |
  cancel caller of c1 after request #1..2 of acquire of c1
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
