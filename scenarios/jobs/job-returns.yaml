name: job-returns
about: The work returns, and later another machine calls the job.
seeds: 1
clients: 2
program:
  c1: [run 0.2..1 short]
  c2: [wait 0.7 leases, run 0.2 short, wait 0.2 leases, run 0.2 short]
heal: 0s
until: 1 lease + 1 bound
