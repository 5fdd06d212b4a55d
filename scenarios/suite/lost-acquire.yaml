name: lost-acquire
about: An acquire request or its reply is lost.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  lose reply to winning request of acquire #1..3 of c1
  maybe 1/2 lose reply to acquire #1..6 of c2 silent
  maybe 1/2 lose acquire #1..6 of c3
heal: 4 leases
until: 8 leases
