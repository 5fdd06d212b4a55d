name: slow-clock
about: The clock of a partitioned holder runs 0.9 % slow, and a rival asks just as the lease ends.
needs: redis
seeds: 4
clients: 2
network: 100µs
program:
  c1: [lock, write, work 1.1 leases, unlock]
  c2: [wait 1.002..1.004 leases, lock, write, unlock]
faults: |
  clock c1 drift -9000ppm
  cut c1-server for 1.1 leases silent in section of c1
heal: 2 leases
until: 4 leases
