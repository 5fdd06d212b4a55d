name: job-sequence-overflow
about: The lock's directory has had so many children that its sequence counter reaches its end.
needs: zookeeper
conditions: counter-end
warning: sequence-overflow
seeds: 2
clients: 3
program:
  c1: [run 0.5 short and fail]
  c2: [wait 1 lease, run 1 short]
  c3: [wait 1 lease, wait 0.3..0.5 short, run 1 short]
heal: 0.9 leases
until: 2 leases + 1 bound
