name: job-fails
about: The work fails. Later, and then at the same time, other machines call the job.
seeds: 2
clients: 3
program:
  c1: [run 0.2..1 short and fail]
  c2: [wait 0.7 leases, run 0.2 short, wait 0.2 leases, run 1 short and fail]
  c3: [wait 0.9 leases + 0.6..0.9 short, run 0.2 short and fail, wait 0.1 short, run 0.2 short]
heal: 0s
until: 2 leases + 1 bound
