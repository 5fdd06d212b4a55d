name: server-away
about: The server is unavailable for a while and keeps its data.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  down server for 0.1..2 leases at 0.05..2 leases
heal: 4 leases
until: 8 leases
