name: lost-reply
about: A connection breaks after the server has granted the lock, or has released it.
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
