name: permits-recovered
about: A permit is abandoned while others keep the semaphore busy. Once its lease is over it must be usable again.
needs: permits
seeds: 8
clients: 3
program:
  c1: [lock for 5s, work 1s, unlock]
  others: [wait 100ms, lock, work 0.4 leases, unlock, repeat]
faults: |
  maybe 1/3 lose reply to winning request of acquire of c1
  maybe 1/2 lose release of c1
  maybe 1/2 crash c1 in its section
heal: 2.5 leases
until: 3.5 leases
grace: 0.2 leases
