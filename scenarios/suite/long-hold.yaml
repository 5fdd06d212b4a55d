name: long-hold
about: One hold lasts hundreds of leases, while another client tries now and then.
needs: renewal, short-lease
seeds: 2
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, write, lead 280..300 leases, write, unlock]
  c2: [wait 10..30 leases, lock for 0.1 leases, write, work 0.1 leases, unlock, repeat]
# c2 may report each timeout as an error, so recovery is checked only once the lock is free.
heal: 300 leases
until: 335 leases
