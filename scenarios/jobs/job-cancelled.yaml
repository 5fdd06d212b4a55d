name: job-cancelled
about: The caller gives up during the work, and later another machine calls the job.
seeds: 2
clients: 3
program:
  c1: [run 0.5..1 short]
  c2: [wait 0.7 leases, run 1 short, wait 0.2 leases, run 0.2 short]
  c3: [wait 0.7 leases + 0.5 short, run 0.2 short]
faults: |
  cancel caller of c1 in its section
  maybe 1/2 cancel caller of c2 as timeout in its section
heal: 1 lease
until: 1 lease + 1 bound
