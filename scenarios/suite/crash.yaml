name: crash
about: A holder crashes, another client crashes during an acquire, and a third restarts with its old identity.
seeds: 4
clients: 4
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  crash c1 silent before release #1..3
  maybe 1/2 crash c2 after winning request of acquire #1..3
  maybe 1/2 restart c3 as same before release #1..3
heal: 4 leases
until: 8 leases
