name: loop-errors
about: Redis answers with OOM, LOADING or BUSY for a while.
needs: redis
seeds: 3
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
faults: |
  loading server for 0.5..1.5 leases at 1 bound + 0..0.9 leases
  maybe 1/2 oom server for 0.5..1.5 leases at 1 bound + 0..0.9 leases
  maybe 1/2 busy server for 0.5..1.5 leases at 1 bound + 0..0.9 leases
heal: 1 bound + 3 leases
until: 3 bounds + 4 leases
