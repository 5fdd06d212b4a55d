name: preempted
about: Goroutines stall at mutex, atomic and channel operations while a holder releases and at once acquires again.
needs: user-lock, renewal
seeds: 40
strategy: mixed
settle: 2
clients: 2
program:
  c1: [lock for 16 leases, work 0.05..0.7 leases, unlock, wait 0..0.01 leases, lock for 16 leases, write, work 1.2..1.8 leases, write, unlock, wait 0..0.3 leases, repeat]
  c2: [wait 0.5..1 leases, lock for 16 leases, write, work 0.02..0.5 leases, write, unlock, repeat]
faults: |
  stall c1 before site #1..6 for 0.01..0.12 leases at 0.03 leases
  maybe 1/2 stall c1 before site #1..12 for 0.01..0.3 leases
  maybe 1/2 stall c1 before site #6..30 for 0.01..0.3 leases
heal: 5 leases
until: 6 leases
