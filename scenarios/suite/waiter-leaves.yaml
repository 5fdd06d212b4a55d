name: waiter-leaves
about: A waiter in the middle of the queue times out, is cancelled or crashes.
seeds: 20
strategy: mixed
clients: 3
program:
  c1: [lock, write, work 0.4..0.6 leases, write, unlock, wait 0.1 leases, repeat 2]
  c2: [wait 0.05 leases, lock for 0.1..0.7 leases, write, work 0.05 leases, unlock, repeat 2]
  c3: [wait 0.1 leases, lock, write, work 0.05 leases, write, unlock, repeat 2]
faults: |
  maybe 1/3 cancel call of c2 after acquire #1
  maybe 1/3 crash c2 at 0.1..0.5 leases
heal: 2 leases
until: 8 leases
