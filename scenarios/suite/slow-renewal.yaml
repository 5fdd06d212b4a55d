name: slow-renewal
about: The reply to a renewal is slow, and a partition prevents the next one.
needs: renewal
seeds: 8
settle: 1
clients: 2
program:
  c1: [lock, write, lead 3 leases, write, unlock]
  c2: [wait 0.1..0.3 leases, lock, write, work 0.3 leases, write, unlock, repeat]
faults: |
  slow c1-server by 0.05..0.2 leases for 2 leases in section of c1
  cut c1-server for 2 leases silent at 0.7..1.8 leases
heal: 4 leases
until: 8 leases
