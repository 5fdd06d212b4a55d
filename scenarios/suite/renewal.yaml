name: renewal
about: Sections last longer than the lease, and a renewal is lost or late.
needs: renewal
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.5..3 leases, write, work 0.1 leases, write, unlock, repeat]
faults: |
  lose reply to renewal #1..8 of holder
  maybe 1/2 delay renewal #1..8 of holder by 0.05..0.6 leases
  maybe 1/2 starve timers of holder for 0.5..2 leases after renewal #1..6
heal: 4 leases
until: 8 leases
