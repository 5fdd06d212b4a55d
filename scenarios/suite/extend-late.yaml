name: extend-late
about: A holder extends at the end of its lease or after it, when another client holds the lock or has held it.
needs: extension
seeds: 30
strategy: mixed
clients: 2
program:
  c1: [lock, wait 0.95..1.6 leases, extend, write, work 0.1..0.3 leases, extend, write, unlock, wait 0.3 leases, repeat 2]
  c2: [wait 0.5..0.9 leases, lock, write, work 0.02..0.5 leases, write, unlock, repeat 2]
heal: 0s
until: 8 leases
