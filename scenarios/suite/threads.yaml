name: threads
about: Two threads on each machine contend for the lock.
seeds: 4
clients: 2
program:
  c1, c1/2, c2, c2/2: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  maybe 1/2 pause c1 for 1.2..2 leases before release #1..3
heal: 4 leases
until: 8 leases
