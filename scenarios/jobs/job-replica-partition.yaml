name: job-replica-partition
about: The replicas of the server are split in each way, with the worker on either side or reaching all of them.
needs: one-primary
conditions: replica-partition
seeds: 9
settle: 1
clients: 2
program:
  c1: [wait 0.2..0.25 leases, run 0.9..1 long]
  c2: [wait 0.26..0.3 leases, run 0.5..1 short, wait 0.2..0.4 leases, repeat]
heal: 4 leases
until: 5 leases + 1 bound
