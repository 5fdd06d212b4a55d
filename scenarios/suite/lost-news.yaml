name: lost-news
about: A notification to a waiter is lost, delayed or repeated.
seeds: 4
clients: 4
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  lose event of c1>server after acquire #1..6 of c1
  maybe 1/2 delay event of c2>server by 0.1..1.5 leases after acquire #1..6 of c2
  maybe 1/2 repeat event of next>server after 0.05..0.6 leases at 0.05..1 leases
heal: 4 leases
until: 8 leases
