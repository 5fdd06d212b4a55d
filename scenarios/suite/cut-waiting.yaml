name: cut-waiting
about: Waiters are partitioned from the server.
seeds: 4
clients: 4
program:
  c2: [wait 0.002..0.2 leases, lock, write, work 0.02..0.3 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  cut c2-server for 0.3..3 leases silent after acquire #1..5 of c2
  maybe 1/2 cut c3-server for 0.1..1 leases reset after acquire #1..5 of c3
  maybe 1/2 cut c4-server for 1.2..3 leases silent at 0.2..3 leases
heal: 4 leases
until: 8 leases
