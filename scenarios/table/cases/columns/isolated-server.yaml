name: isolated-server
about: A client and its ZooKeeper server are partitioned from the quorum, and that server goes on answering reads.
server: zookeeper
replicas: 2
sync-timeout: 10s
clients: 4
program:
  c1: [wait 0.2..0.45 leases, lock until answered, write, work 3 leases, write, unlock]
  others: [wait 0.5..0.7 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  cut c1-zookeeper for 15 leases at start
  cut c1-replica2 for 15 leases at start
  cut c2-replica1 for 15 leases at start
  cut c3-replica1 for 15 leases at start
  cut c4-replica1 for 15 leases at start
  cut replica1-replica2 for 4 leases silent in section of c1
  cut replica1-zookeeper for 4 leases silent in section of c1
heal: 5 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  # The cuts at the start choose the server of each client. The later one of c1 marks it as hit by the fault.
  - name: follower
    draw: any-work
    length: 4 leases
    faults: |
      cut c1-zookeeper for 15 leases at start
      cut c1-replica2 for 15 leases at start
      cut c2-replica1 for 15 leases at start
      cut c3-replica1 for 15 leases at start
      cut c1-zookeeper for LENGTH silent WHEN
      cut replica1-zookeeper for LENGTH silent WHEN
      cut replica1-replica2 for LENGTH silent WHEN
  # The followers restart, and so elect a new leader before the old one has stepped down.
  - name: leader
    draw: any-work
    length: 4 leases
    faults: |
      cut c1-replica1 for 15 leases at start
      cut c1-replica2 for 15 leases at start
      cut c2-zookeeper for 15 leases at start
      cut c3-zookeeper for 15 leases at start
      cut c1-replica1 for LENGTH silent WHEN
      cut zookeeper-replica1 for LENGTH silent WHEN
      cut zookeeper-replica2 for LENGTH silent WHEN
      down replica1 for 10ms WHEN
      down replica2 for 10ms WHEN
  # The follower of c1 hears nothing for less than the sync limit, so it goes on answering pings, of which the leader does
  # not hear. A create of c1 commits just before its session expires, and the follower shows that node while it catches up.
  # The silence is a delay, since after a cut the seed would draw its end.
  - name: catching-up
    clients: 2
    program:
      c1: [wait 0.01 leases, lock until answered, write, unlock,
        wait 1.76..1.785 leases, lock until answered, write, work 0.3 leases, write, unlock]
      c2: [wait 1.799 leases, lock until answered, write, work 0.2 leases, write, unlock]
    faults: |
      cut c1-zookeeper for 15 leases at start
      cut c1-replica2 for 15 leases at start
      cut c2-replica1 for 15 leases at start
      slow zookeeper>replica1 by 0.73 leases for 0.1 leases at 1.05 leases
      slow zookeeper>replica1 by 0.04 leases for 0.4 leases at 1.55 leases
