name: resent-acquire
about: go-redis resends a winning acquire, and the holder then crashes or works for the whole lease.
needs: redis, user-lock
seeds: 6
production: true
settle: 1
clients: 2
program:
  c1: [lock until answered, write, work 0.9..1.1 leases, write, unlock]
  c2: [wait 0.3..0.6 leases, lock, write, work 0.1..0.3 leases, write, unlock, repeat]
faults: |
  lose reply to winning request of acquire #1 of c1
  maybe 1/2 crash c1 in its section
heal: 3 leases
until: 8 leases
