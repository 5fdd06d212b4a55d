name: minority-stall
about: A minority of the servers does not reply.
needs: majority
seeds: 1
warning: minority-stall
settle: 1
clients: 2
program:
  c1, c2: [wait 0.01..1 leases, lock, write, work 0.02 leases, write, unlock, repeat]
faults: |
  pause minority for 6 leases at start
heal: 6 leases
until: 8 leases
