name: partition
about: A holder with long work cannot reach its servers for longer than its lease, and later one with short work.
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 2..2.5 leases, write, unlock]
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 6]
faults: |
  cut c1-server for 2..2.5 leases silent in section of c1
  cut c2-server for 1.5..2 leases silent in section #3 of c2
heal: 7 leases
until: 16 leases
grace: 12 leases
black-box: true
