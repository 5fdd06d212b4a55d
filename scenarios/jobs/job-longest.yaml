name: job-longest
about: The work takes as long as it can, while three other machines call the job.
seeds: 1
clients: 4
program:
  c1: [run 1 longest]
  c2: [wait 0.01..0.1 short, run 1 longest]
  c3: [wait 0.1..0.2 short, run 1 short]
  c4: [wait 0.98 longest, run 1 short]
heal: 0s
until: 2 longest + 1 bound
