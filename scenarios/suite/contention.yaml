name: contention
about: Four clients contend without faults.
seeds: 2
clients: 4
program:
  others: [wait 0.002..0.02 leases, lock for 16 leases, write, work 0.004..0.02 leases, write, unlock, repeat]
heal: 0s
until: 5 leases
