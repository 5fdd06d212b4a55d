name: isolated-server
about: A holder and its follower are partitioned from the quorum, and the follower goes on answering reads.
server: zookeeper
replicas: 2
sync-limit: 8
clients: 4
program:
  c1: [wait 0.2..0.45 leases, lock until answered, write, work 3 leases, write, unlock]
  others: [wait 0.5..0.7 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  cut c1-zookeeper for 5 leases at start
  cut c1-replica2 for 5 leases at start
  cut c2-replica1 for 5 leases at start
  cut c3-replica1 for 5 leases at start
  cut c4-replica1 for 5 leases at start
  cut replica1-replica2 for 4 leases silent in section of c1
  cut replica1-zookeeper for 4 leases silent in section of c1
heal: 5 leases
until: 16 leases
grace: 12 leases
black-box: true
