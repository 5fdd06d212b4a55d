name: thread-faults
about: Faults hit a machine with two contending threads.
seeds: 24
target: acquire, outer-release
strategy: mixed
settle: 2
clients: 2
program:
  c1, c1/2: [wait 0.001..0.05 leases, lock, write, work 0.02..0.15 leases, write, unlock, repeat]
  c2: [wait 0.05..0.6 leases, lock, write, work 0.005..0.03 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
