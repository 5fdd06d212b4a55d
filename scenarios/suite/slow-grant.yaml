name: slow-grant
about: The reply that grants the lock is slow, and a partition prevents the first renewal.
needs: renewal
seeds: 16
settle: 1
clients: 2
program:
  c1: [lock, unlock, wait 0.2 leases, lock, lead 2.5 leases, unlock, repeat]
  c2: [wait 1..1.1 leases, lock, write, work 0.3 leases, write, unlock, repeat]
faults: |
  slow c1-server by 0.08..0.25 leases for 2 leases at 0.15 leases
  cut c1-server for 2 leases silent in section of c1
heal: 4 leases
until: 8 leases
