name: ensemble
about: Servers of an ensemble crash, lag, are partitioned or lose the leadership.
needs: zookeeper
replicas: 2
seeds: 20
clients: 3
swarm: all but clock step, clock offset, clock drift, clock jitter, clock unit, fail script, expire session
program:
  others: [wait 0.002..0.2 leases, lock for 8 leases, write, work 0.02..0.5 leases, write, unlock, repeat]
faults: |
  maybe 1/2 fail over server after winning request of acquire #1..3 of c1
  maybe 1/4 down server for 0.1..2 leases at 0.05..2 leases
  maybe 1/4 cut server-replica1 for 0.1..3 leases silent at 0.05..2 leases
heal: 4 leases
until: 8 leases
