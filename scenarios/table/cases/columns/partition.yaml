name: partition
about: A client cannot reach its servers for up to four leases, in one direction or both.
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 2..2.5 leases, write, unlock]
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 6]
faults: |
  cut c1-server for 2..2.5 leases silent in section of c1
  cut c2-server for 1.5..2 leases silent in section #3 of c2
heal: 7 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: silent
    draw: any-work
    faults: cut c1-server for LENGTH silent WHEN
  - name: before
    draw: any-work
    situations: [first, waiter]
    faults: cut c1-server for LENGTH silent before REQUEST
  - name: reset
    draw: any-work
    faults: cut c1-server for LENGTH WHEN
  - name: outbound
    draw: any-work
    enumerate: false
    faults: cut c1>server for LENGTH silent WHEN
  - name: inbound
    draw: any-work
    enumerate: false
    faults: cut server>c1 for LENGTH silent WHEN
  - name: majority
    draw: any-work
    server: redis
    servers: 3
    during: [wait, work]
    faults: |
      cut c1-redis1 for LENGTH silent WHEN
      cut c1-redis2 for LENGTH silent WHEN
  # In an ensemble, a session can expire just after its follower has heard from the client again. That window
  # is half a tick, so the form takes ticks that grow with the session.
  - name: one-way
    server: zookeeper
    replicas: 2
    sync-limit: 2
    program:
      c1: [wait 0.3 leases, lock until answered, write, work 0.3 leases, write, unlock]
      c2: [wait 0.2 leases, lock until answered, write, work 0.65 leases, write, unlock]
      c3: [wait 0.4 leases, lock until answered, write, work 0.3 leases, write, unlock]
    faults: |
      cut c1-zookeeper for 4 leases at start
      cut c1-replica2 for 4 leases at start
      cut c1>replica1 for 1..1.1 leases silent at 0.4 leases
      slow replica1>c1 by 10ms for 4 leases at start
