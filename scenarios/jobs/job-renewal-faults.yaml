name: job-renewal-faults
about: Each kind of fault hits a request during long work.
seeds: 12
settle: 2
aim: true
clients: 3
program:
  c1: [run 0.8..1 long, wait 0.05..0.3 leases, repeat]
  others: [wait 0.05..0.3 leases, run 0.5..1 short, repeat]
reads: coalesced
target: renewal
heal: 3 leases
until: 4 leases + 1 bound
