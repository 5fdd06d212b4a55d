name: data-loss
about: The server restarts without its data, also after a loss of power that resets no connection. A new client process may start afterwards.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  restart server empty in section #1..2 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: old-clients
    draw: any-work
    replicas: 0
    faults: restart server empty WHEN
  - name: newcomer
    draw: any-work
    replicas: 0
    faults: |
      crash c3 at start
      restart server empty WHEN
      restart c3 as new WHEN
  - name: power-loss
    draw: any-work
    replicas: 0
    length: 0.02 leases
    during: [wait, work]
    faults: |
      crash c3 at start
      crash server silent WHEN
      restart server empty WHEN
      cut c1-server for LENGTH silent WHEN
      cut c2-server for LENGTH silent WHEN
      cut c3-server for LENGTH silent WHEN
      restart c3 as new WHEN
  # The tokens have risen by then.
  - name: used
    during: [work]
    program:
      c1: [wait 0.3 leases, lock until answered, write, work 0.3 leases, write, unlock]
      c2: [wait 0.02 leases, lock until answered, write, work 0s, write, unlock, repeat 4]
      c3: [wait 0.7 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: |
      crash c3 at start
      restart server empty WHEN
      restart c3 as new WHEN
  # The server is down for a while, and refuses connections.
  - name: outage
    draw: any-work
    length: 0.6 leases
    situations: [first, long-waiter]
    server: redis
    during: [wait, work]
    faults: |
      restart server empty WHEN
      cut c1-server for LENGTH WHEN
      cut c2-server for LENGTH WHEN
      cut c3-server for LENGTH WHEN
