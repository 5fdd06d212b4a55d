name: key-per-call
about: Each thread holds many keys through one handle. No hold may disturb another, within one process either.
needs: key-per-call
seeds: 8
strategy: mixed
clients: 2
program:
  c1: [lock on a, lock on b, work 0.1..1.5 leases, unlock, work 0.1..0.5 leases, unlock, gather 8..20 keys for 0.2..1.5 leases]
  c1/2: [wait 0..1 leases, gather 8..20 keys for 0.2..1.5 leases, repeat 2]
  c2: [wait 0.01..0.1 leases, lock on b, work 0.1 leases, unlock, lock on a, gather 2..4 keys for 0.1 leases, unlock, repeat 2]
heal: 0s
until: 8 leases
