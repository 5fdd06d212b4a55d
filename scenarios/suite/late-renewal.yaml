name: late-renewal
about: Under a long lease, a renewal arrives after the release and must not revive the key.
needs: renewal
lock: {lease: 60s}
seeds: 12
clients: 3
program:
  c1: [lock, write, work 0.3..0.7 leases, write, unlock, wait 1 lease]
  others: [wait 0.01..0.1 leases, lock, write, work 10ms..150ms, write, unlock, repeat]
faults: |
  delay renewal #1..2 of c1 by 0.02..0.15 leases
heal: 0.9 leases
until: 1 lease
grace: 20s
