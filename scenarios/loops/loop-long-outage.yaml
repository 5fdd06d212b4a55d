name: loop-long-outage
about: The server is down for longer than clients commonly go on trying.
conditions: long-outage
seeds: 2
clients: 3
program:
  c1: [loop]
  others: [wait 0.1..0.3 leases, loop]
heal: 1 bound
until: 3 bounds + 1 lease
