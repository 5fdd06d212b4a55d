name: lost-release
about: A release request or its reply is lost.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.3 leases, write, unlock, repeat]
faults: |
  lose reply to release #1..4 of c1
  maybe 1/2 lose release #1..4 of c2 silent
heal: 4 leases
until: 8 leases
