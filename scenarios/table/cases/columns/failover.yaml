name: failover
about: One of two replicas is promoted, and the old primary may stay dead. On Redis the replica may lag, or the old primary may go on.
replicas: 2
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  fail over server after winning request of acquire #1 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: prompt
    draw: any-work
    faults: fail over server WHEN
  - name: killed
    draw: any-work
    situations: [waiter]
    during: [wait, work]
    faults: |
      fail over server WHEN
      crash server WHEN
  - name: primary-power-loss
    server: redis
    draw: any-work
    situations: [waiter]
    during: [wait, work]
    faults: |
      fail over server WHEN
      crash server silent WHEN
  # Nobody tells the followers, so they wait for their sync limit, which is Debian's.
  # A session can expire only a further lease after the election, so the work has to last that long.
  - name: leader-power-loss
    server: zookeeper
    sync-timeout: 10s
    draw: longer-work
    situations: [waiter, worker]
    during: [wait, work]
    faults: crash server silent WHEN
  - name: lagging
    draw: any-work
    length: 0.2 leases
    server: redis
    faults: |
      slow server>replica2 by LENGTH for 15 leases at start
      fail over server to replica2 WHEN
  - name: split
    draw: any-work
    server: redis
    faults: fail over server while the old one goes on for LENGTH WHEN
  # The holder stays with the old primary, while a rival reconnects and waits out a lease on the new one.
  - name: rival-reconnects
    server: redis
    situations: [worker]
    during: [acquire, work]
    faults: |
      fail over server while the old one goes on for 3 leases WHEN
      cut c2-server for 10ms reset at 0.09 leases
  # The tokens have risen by then.
  - name: used
    server: redis
    during: [work]
    program:
      c1: [wait 0.3 leases, lock until answered, write, work 0.3 leases, write, unlock]
      c2: [wait 0.02 leases, lock until answered, write, work 0s, write, unlock, repeat 4]
      c3: [wait 0.7 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: |
      cut server-replica2 for 1 leases silent at 0.01 leases
      fail over server to replica2 WHEN
