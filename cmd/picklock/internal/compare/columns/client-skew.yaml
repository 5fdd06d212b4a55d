name: client-skew
about: The clock of one client jumps ahead by more than the lease, and that of another falls behind.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  clock c2 step +1.2..3 leases in section #1 of c1
  clock c3 step -1.2..3 leases in section #1 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
