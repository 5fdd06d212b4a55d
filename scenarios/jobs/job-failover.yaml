name: job-failover
about: A replica is promoted, and may lack the latest writes.
needs: redis
replicas: 1
seeds: 4
settle: 2
aim: true
clients: 3
program:
  c1: [run 0.8..1 long, wait 0.05..0.3 leases, repeat]
  others: [wait 0.05..0.3 leases, run 0.5..1 short, repeat]
faults: |
  fail over server after winning request of acquire #1 of c1
heal: 2 leases
until: 3 leases + 1 bound
