name: retried-unlock
about: Faults hit a release, and the client calls Unlock once more if it fails.
seeds: 24
target: outer-release
strategy: mixed
settle: 2
clients: 2
program:
  c1: [wait 0.001..0.05 leases, lock, write, work 0.02..0.15 leases, write, unlock with retry, repeat]
  c2: [wait 0.002..0.1 leases, lock for 16 leases, write, work 0.05..0.3 leases, write, unlock, repeat]
heal: 4 leases
until: 8 leases
