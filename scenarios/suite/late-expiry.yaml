name: late-expiry
about: A holder crashes, and Redis announces the expiry of its key long afterwards.
needs: redis, user-lock
seeds: 4
clients: 3
program:
  c1: [lock, write, work 0.4..0.6 leases, unlock]
  others: [wait 0.1..0.3 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  delay expiry on server by 20 leases
  crash c1 silent before release
heal: 4 leases
until: 6 leases
