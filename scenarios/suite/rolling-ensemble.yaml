name: rolling-ensemble
about: The servers of an ensemble restart one after the other.
needs: zookeeper
seeds: 8
replicas: 2
strategy: mixed
settle: 2
clients: 3
program:
  c1: [wait 0.01..0.2 leases, lock, write, work 0.3..2 leases, write, unlock, repeat]
  c2, c3: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.05..0.3 leases, write, unlock, repeat]
faults: |
  down replica1 for 0.1..0.5 leases at 0.1..0.4 leases
  down replica2 for 0.1..0.5 leases at 1..1.4 leases
  down server for 0.1..0.5 leases at 2..2.4 leases
heal: 4 leases
until: 8 leases
