name: long-hold-clocks
about: Wall clocks jump and drift during a long hold, and the holder may be partitioned afterwards.
needs: renewal
seeds: 20
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, write, lead 3.5..4.5 leases, write, unlock]
  c2: [wait 0.05..0.3 leases, lock, write, work 0.02..0.2 leases, write, unlock, repeat]
faults: |
  maybe 1/2 clock c1 step -5..-1 leases at 0.5..1.5 leases
  maybe 1/3 clock c1 step +1..+5 leases at 0.1..1.5 leases
  maybe 1/3 clock c2 step -5..+5 leases at 0.1..2 leases
  maybe 1/3 clock c1 drift -5000ppm
  maybe 2/3 cut c1-server for 2 leases silent at 0.7..1.6 leases
heal: 4 leases
until: 8 leases
