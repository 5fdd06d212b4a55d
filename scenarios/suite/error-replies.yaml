name: error-replies
about: Redis answers with LOADING, OOM or BUSY for a while.
needs: redis, user-lock
seeds: 6
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  oom server for 0.1..1.5 leases at 0.05..2 leases
  maybe 1/2 loading server for 0.1..1.5 leases before release #1..3 of c1
  maybe 1/2 busy server for 0.1..1.5 leases at 0.05..2 leases
heal: 4 leases
until: 6 leases
