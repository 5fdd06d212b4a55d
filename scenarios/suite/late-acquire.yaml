name: late-acquire
about: An acquire request or its reply is delayed.
seeds: 4
clients: 3
program:
  c2: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..1 leases, write, unlock, repeat]
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  delay winning request of acquire #1..4 of c1 by 0.3..2.5 leases
  maybe 1/2 delay reply to winning request of acquire #1..3 of c2 by 0.3..2.5 leases
heal: 4 leases
until: 8 leases
