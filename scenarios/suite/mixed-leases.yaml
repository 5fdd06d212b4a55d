name: mixed-leases
about: Two clients use a lease a quarter as long as the third client's.
needs: redis, user-lock
seeds: 4
lock: {lease: 4 leases}
differ: {c2: {lease: 0.25 leases}, c3: {lease: 0.25 leases}}
strategy: mixed
clients: 3
program:
  c1: [wait 0.001..0.03 leases, lock, write, work 0.4..0.6 leases, write, unlock, repeat 2]
  c2: [wait 0.001..0.05 leases, lock, write, work 0.01..0.05 leases, unlock, repeat 2]
  c3: [wait 0.3..0.4 leases, try, write, work 0.01..0.05 leases, unlock, repeat 2]
heal: 0s
until: 3 leases
