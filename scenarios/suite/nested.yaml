name: nested
about: Holders re-enter while requests are lost or delayed.
needs: reentry
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, nest 1..3 for 1 lease, work 0.02..0.2 leases, write, unlock, repeat]
faults: |
  maybe 1/2 lose reply to acquire #1..6 of c1
  maybe 1/2 delay acquire #1..6 of c3 by 0.3..2 leases
  maybe 1/2 delay release #1..6 of c1 by 0.3..2 leases
  maybe 1/2 pause c2 for 1.2..2 leases before acquire #1..8
heal: 4 leases
until: 8 leases
