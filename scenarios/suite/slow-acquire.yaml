name: slow-acquire
about: Acquires are delayed by less than the client timeout, and critical sections last the whole lease.
seeds: 4
clients: 3
program:
  c1: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.9..0.99 leases, write, unlock, repeat]
faults: |
  delay winning request of acquire #1..4 of c1 by 20ms..1.9s
  delay reply to acquire #1..4 of c2 by 20ms..1.9s
heal: 4 leases
until: 8 leases
