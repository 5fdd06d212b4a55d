name: lost-reply
about: A connection breaks after the server has executed a request, with a reset or silently.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  lose reply to winning request of acquire #1 of c1
  lose reply to release #2 of c2
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: reset
    draw: any-work
    faults: lose reply to REQUEST
  - name: silent
    draw: any-work
    faults: lose reply to REQUEST silent
  # A client's timeout can be several leases, so here the rivals are still busy when it sends the request again.
  - name: resent
    server: redis
    program:
      c1: [wait 0.05 leases, lock until answered, write, work 0.6 leases, write, unlock]
      others: [wait 0.1..0.15 leases, lock until answered, write, work 0.6 leases, write, unlock, wait 0.1 leases, repeat 6]
    faults: lose reply to REQUEST silent
