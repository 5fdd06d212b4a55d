name: client-clocks
about: Two clients have skewed clocks, and the clock of a holder steps back.
seeds: 6
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  clock c1 offset +3 leases
  clock c2 offset -3 leases
  clock holder step -2 leases in its section #1..4
  maybe 1/2 delay reply to winning request of acquire #1..4 of c3 by 0.3..0.9 leases
  maybe 1/2 clock c3 step -2 leases after winning request of acquire #1..4
heal: 4 leases
until: 8 leases
