name: full-lease-faults
about: Each kind of fault hits an acquire whose critical section then lasts the whole lease.
seeds: 40
target: acquire
settle: 1
strategy: mixed
clients: 2
program:
  c1: [wait 0.001..0.05 leases, lock, write, work 0.95..1.1 leases, write, unlock, repeat]
  c2: [wait 0.002..0.4 leases, lock, write, work 0.02..0.4 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
