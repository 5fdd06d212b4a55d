name: preempted-threads
about: Goroutines stall at mutex, atomic and channel operations while threads of one process contend.
needs: user-lock
seeds: 20
strategy: mixed
settle: 2
clients: 2
program:
  c1, c1/2, c2: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.02..0.2 leases, write, unlock, repeat]
faults: |
  stall c1 before site #1..4 for 0.01..0.15 leases
  maybe 1/2 stall c1 before site #1..10 for 0.01..0.15 leases
  maybe 1/2 stall c1 before site #5..24 for 0.01..0.15 leases
heal: 2 leases
until: 2.5 leases
