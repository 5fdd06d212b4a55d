name: extend
about: Holders extend by hand and work until the end of the new lease.
needs: extension
seeds: 6
strategy: mixed
clients: 2
program:
  others: [wait 0.01..0.2 leases, lock, work 0.1..0.8 leases, extend, work 0.5..0.8 leases, extend, write, work 1 lease, unlock, repeat 2]
heal: 0s
until: 12 leases
