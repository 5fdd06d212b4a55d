name: job-crash
about: A machine crashes during its work, or between two requests before it.
seeds: 6
settle: 2
aim: true
clients: 3
program:
  c1: [wait 0.03..0.2 leases, run 0.3..1 short, repeat]
  c2: [run 0.3..1 short, wait 0.05..0.3 leases, repeat]
  c3: [wait 0.05..0.4 leases, run 0.3..1 short, repeat]
faults: |
  crash c1 silent in its section #2 or after request #1..2 of acquire #1..3 of c1
  maybe 1/2 restart c3 as same in its section #1..2
heal: 2 leases
until: 3 leases + 1 bound
