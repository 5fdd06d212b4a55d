name: flaky-long-hold
about: Renewals fail now and then during one long hold.
needs: renewal, short-lease
seeds: 4
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, write, lead 18..20 leases, write, unlock]
  c2: [wait 1..2 leases, lock for 0.1 leases, write, work 0.1 leases, unlock, repeat]
faults: |
  lose renewal #2..4 of c1
  lose reply to renewal #9..11 of c1
  lose renewal #16..18 of c1
  lose reply to renewal #23..25 of c1
  lose renewal #30..32 of c1
heal: 20 leases
until: 24 leases
