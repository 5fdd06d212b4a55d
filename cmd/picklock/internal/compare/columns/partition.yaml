name: partition
about: A holder cannot reach its servers for longer than its lease.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  cut c1-server for 1.5..2.5 leases silent in section #1..2 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
