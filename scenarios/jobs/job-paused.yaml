name: job-paused
about: A machine is paused for longer than the lease, before, during or after its work.
seeds: 6
settle: 2
aim: true
clients: 3
program:
  c1: [run 0.8..1 long, wait 0.05..0.3 leases, repeat]
  others: [wait 0.05..0.3 leases, run 0.5..1 short, repeat]
faults: |
  pause c1 for 1.1..1.6 leases in its section #1..2
  maybe 1/2 pause c2 for 0.7..1.4 leases after winning request of acquire #1..2 of c2
  maybe 1/2 pause c3 for 1.1..1.6 leases before release #1..2
heal: 4 leases
until: 5 leases + 1 bound
