name: early-expiry
about: The server ends a lease early. Its holder must notice at the next renewal, although the lock has a new holder.
needs: renewal
seeds: 8
settle: 2
strategy: mixed
clients: 2
program:
  c1: [lock, write, lead 3..4 leases, write, unlock]
  c2: [wait 0.02..0.1 leases, lock, write, work 1..3 leases, write, unlock, repeat]
faults: |
  maybe 1/1 clock server step +1.1..+2 leases at 0.1..1 leases
heal: 2 leases
until: 8 leases
