name: slow-request
about: The request that wins the lock takes longer than the lease, and so does a release.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  delay release #1 of c1 by 1.2..1.6 leases
  delay winning request of acquire #2 of c2 by 1.2..1.6 leases
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
