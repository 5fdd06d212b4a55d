name: job-overrun
about: A paused machine loses the lock, and finishes while its successor works and a third machine calls the job.
seeds: 2
clients: 3
program:
  c1: [run 0.2 short]
  c2: [wait 1.5 leases, run 1 short]
  c3: [wait 1.5 leases + 0.6..0.8 short, run 0.2 short]
faults: |
  pause c1 for 1.5 leases + 0.3 short in its section
heal: 2 leases
until: 2 leases + 1 bound
