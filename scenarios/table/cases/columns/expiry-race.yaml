name: expiry-race
about: A holder crashes, and several clients find its expired lock at the same moment.
clients: 4
program:
  c1: [lock until answered, write, work 0.1..0.3 leases, write, unlock]
  others: [wait 1.5 leases, wait 0s..4ms, lock until answered, write, work 0.1..0.3 leases, write, unlock]
faults: |
  crash c1 silent in its section
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: one-by-one
    situations: [successor]
  - name: brief
    clients: 4
    program:
      c1: [lock until answered, write, work 0.1 leases, write, unlock]
      others: [wait 1.5 leases, wait 0s..4ms, lock until answered, write, work 0s..4ms, write, unlock, repeat 2]
    faults: crash c1 silent in its section
  - name: rush
    draw: late-rush
    enumerate: false
    faults: crash c2 silent in its section
