name: long-queue
about: Waiters wait for several leases, and handles are reused after several idle leases.
seeds: 3
strategy: mixed
clients: 5
program:
  others: [wait 0.001..0.3 leases, lock, write, work 0.7..0.9 leases, write, unlock, wait 4..5 leases, repeat 2]
heal: 0s
until: 16 leases
