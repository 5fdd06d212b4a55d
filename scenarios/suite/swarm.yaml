name: swarm
about: All kinds of faults but wrong clocks, with sections shorter and longer than the lease.
seeds: 24
clients: 4
swarm: all but clock step, clock offset, clock drift, clock jitter, clock unit, fail script, expire session
program:
  others: [wait 0.002..0.2 leases, lock for 8 leases, write, work 0.02..2 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
