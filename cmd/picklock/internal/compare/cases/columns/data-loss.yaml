name: data-loss
about: The server restarts without its data. A new client process may start afterwards.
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
    faults: restart server empty WHEN
  - name: newcomer
    faults: |
      crash c3 at start
      restart server empty WHEN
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
    server: redis
    during: [wait, work]
    faults: |
      restart server empty WHEN
      cut c1-server for 0.6 leases WHEN
      cut c2-server for 0.6 leases WHEN
      cut c3-server for 0.6 leases WHEN
