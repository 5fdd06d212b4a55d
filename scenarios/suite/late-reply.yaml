name: late-reply
about: Replies are late, but within a client's usual timeout, and a partition prevents the next renewal.
needs: renewal, user-lock, lease-over-4s
seeds: 8
settle: 1
clients: 4
program:
  c1: [lock, unlock, wait 0.2 leases, lock, lead 3 leases, unlock]
  others: [wait 0.9..1.1 leases, lock, write, work 0.1 leases, write, unlock]
faults: |
  slow server>c1 by 700ms..950ms for 2 leases at 0.15 leases
  maybe 1/2 cut c1-server for 2 leases silent in section of c1
  cut c1-server for 2 leases silent at 0.7..1.2 leases
heal: 4 leases
until: 8 leases
