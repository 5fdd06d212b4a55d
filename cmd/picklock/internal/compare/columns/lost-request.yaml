name: lost-request
about: A connection breaks before the server gets a release, or the request that would win the lock.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  lose release #1 of c1
  lose winning request of acquire #2 of c2
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
