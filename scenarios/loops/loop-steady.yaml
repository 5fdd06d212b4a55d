name: loop-steady
about: Three machines run the loop, without faults.
seeds: 2
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
heal: 0s
until: 2 bounds + 4 leases
