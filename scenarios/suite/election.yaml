name: election
about: A partitioned leader must be told of the loss before another one leads.
needs: renewal
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, lead 0.5..3 leases, write, unlock, repeat]
faults: |
  cut holder-server for 1.5..3 leases silent in section #1..2 of holder
heal: 4 leases
until: 8 leases
