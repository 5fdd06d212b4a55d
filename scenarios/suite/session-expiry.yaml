name: session-expiry
about: ZooKeeper ends the session of a holder or a waiter.
needs: zookeeper
seeds: 24
strategy: mixed
settle: 2
clients: 3
program:
  c1: [wait 0.001..0.05 leases, lock, write, lead 0.3..3 leases, write, unlock, repeat]
  c2, c3: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.05..0.3 leases, write, unlock, repeat]
faults: |
  maybe 1/2 expire session of c1 in its section #1..2
  maybe 1/2 expire session of c2 at 0.1..2 leases
  maybe 1/3 expire session of c3 at 0.1..2 leases
heal: 4 leases
until: 8 leases
