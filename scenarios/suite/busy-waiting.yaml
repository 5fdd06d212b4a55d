name: busy-waiting
about: One client waits for another on a fast network.
seeds: 1
warning: busy-waiting
network: 100us
clients: 2
program:
  c1: [lock, work 100ms, unlock]
  c2: [wait 10ms, lock, work 1ms, unlock]
heal: 0s
until: 3 leases
