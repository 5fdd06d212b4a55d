name: overstay
about: Critical sections end with the lease, clocks drift by half a percent, and a winning reply is late.
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.9..1.1 leases, write, unlock, repeat]
faults: |
  maybe 1/2 clock c1 drift -5000ppm
  maybe 1/2 clock c2 drift +5000ppm
  maybe 1/2 delay reply to winning request of acquire #1..2 of c3 by 0.05..0.15 leases
heal: 4 leases
until: 8 leases
