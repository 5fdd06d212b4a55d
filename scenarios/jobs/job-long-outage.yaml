name: job-long-outage
about: The server is down for longer than clients commonly go on trying.
conditions: long-outage
seeds: 2
settle: 2
aim: true
clients: 3
program:
  c1: [wait 0.03..0.2 leases, run 0.3..1 short, repeat]
  c2: [run 0.3..1 short, wait 0.05..0.3 leases, repeat]
  c3: [wait 0.05..0.4 leases, run 0.3..1 short, repeat]
heal: 1 lease
until: 2 leases + 3 bounds
