name: renewal-handover
about: Faults hit the renewal of a hold that is about to end, and the same client acquires again at once.
needs: renewal
seeds: 40
target: renewal, outer-release
settle: 1
strategy: mixed
clients: 2
program:
  c1: [lock, work 0.3..0.8 leases, unlock, lock, write, lead 1.3..2 leases, write, unlock, wait 0.1 leases, repeat]
  c2: [wait 0.8..1.5 leases, lock, write, work 0.02..0.3 leases, write, unlock, repeat]
heal: 5 leases
until: 8 leases
