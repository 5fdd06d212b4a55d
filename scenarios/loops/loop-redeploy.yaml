name: loop-redeploy
about: All machines are restarted, one after the other.
seeds: 2
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  restart c1 as new at 1 bound + 0..0.3 leases
  restart c2 as new at 1 bound + 0.3..0.6 leases
  restart c3 as same at 1 bound + 0.6..0.9 leases
heal: 1 bound + 1 lease
until: 3 bounds + 2 leases
