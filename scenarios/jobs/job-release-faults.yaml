name: job-release-faults
about: Each kind of fault hits a request after the work.
seeds: 12
settle: 2
aim: true
clients: 3
program:
  c1: [wait 0.03..0.2 leases, run 0.3..1 short, repeat]
  c2: [run 0.3..1 short, wait 0.05..0.3 leases, repeat]
  c3: [wait 0.05..0.4 leases, run 0.3..1 short, repeat]
target: outer-release
heal: 3 leases
until: 4 leases + 1 bound
