name: empty-directory
about: ZooKeeper removes empty containers at once, so sequence numbers repeat. A former holder releases late.
needs: zookeeper, user-lock
container-sweep: 0.02 leases
seeds: 4
clients: 3
program:
  c1: [lock, write, work 0.1 leases, unlock with retry]
  c2: [wait 1.6..1.8 leases, lock for 16 leases, write, work 3 leases, write, unlock]
  c3: [wait 2..2.5 leases, lock for 16 leases, write, work 0.1 leases, write, unlock]
faults: |
  pause c1 for 1.9..2.2 leases in its section
heal: 3 leases
until: 6 leases
