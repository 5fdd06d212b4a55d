name: job-outage
about: The server is down for a while.
seeds: 4
settle: 2
aim: true
clients: 3
program:
  c1: [wait 0.03..0.2 leases, run 0.3..1 short, repeat]
  c2: [run 0.3..1 short, wait 0.05..0.3 leases, repeat]
  c3: [wait 0.05..0.4 leases, run 0.3..1 short, repeat]
faults: |
  down server for 0.3..1.4 leases at 0.15..0.6 leases
heal: 2 leases
until: 3 leases + 1 bound
