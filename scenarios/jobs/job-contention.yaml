name: job-contention
about: Four machines call the job at almost the same time, without faults.
seeds: 4
clients: 4
program:
  others: [wait 0..0.2 long, run 0.1..1 long, wait 0..0.2 long, run 0.7..1 long]
heal: 0s
until: 8 long + 1 bound
