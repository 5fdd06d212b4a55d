name: impatient
about: Clients try once, or give up after a short wait.
seeds: 4
clients: 4
program:
  c1, c2: [wait 0.002..0.2 leases, try, write, work 0.02..0.3 leases, write, unlock, repeat]
  c3: [wait 0.002..0.2 leases, lock for 0.01..0.5 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  maybe 1/2 delay winning request of acquire #1..6 of c1 by 0.1..1.2 leases
  maybe 1/2 delay reply to winning request of acquire #1..6 of c3 by 0.1..1.2 leases
heal: 4 leases
until: 8 leases
