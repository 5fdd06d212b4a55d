name: job-partition
about: A machine is partitioned during long work. All machines have the same process ID, as in containers.
pid: shared
seeds: 4
settle: 2
aim: true
clients: 3
program:
  c1: [run 0.8..1 long, wait 0.05..0.3 leases, repeat]
  others: [wait 0.05..0.3 leases, run 0.5..1 short, repeat]
faults: |
  cut c1-server for 1.2..2 leases silent in section #1..2 of c1
heal: 3 leases
until: 4 leases + 1 bound
