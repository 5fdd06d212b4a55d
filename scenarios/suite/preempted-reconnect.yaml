name: preempted-reconnect
about: A waiter's goroutines stall while it reconnects and the lock is released.
needs: user-lock, renewal
seeds: 60
clients: 3
program:
  c1: [lock, lead 0.3 leases, unlock]
  c2: [wait 0.03 leases, lock, lead 0.75 leases, unlock]
  c3: [wait 0.08 leases, lock, lead 0.75 leases, unlock]
faults: |
  cut c2-server for 1us reset at 0.25 leases
  stall c2 before site #1..14 for 0.1..0.4 leases at 0.249 leases
heal: 1.5 leases
until: 4 leases
