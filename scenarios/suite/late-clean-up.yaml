name: late-clean-up
about: The cleanup of a failed acquire arrives when the same client holds again.
seeds: 4
clients: 3
program:
  c1: [lock for 16 leases, write, work 0.3..0.6 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  lose reply to winning request of acquire #1..3 of c1
  delay clean-up #1..2 of c1 by 0.1..0.9 leases
heal: 4 leases
until: 8 leases
