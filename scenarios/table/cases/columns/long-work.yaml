name: long-work
about: There is no fault, but a holder works for longer than its lease.
clients: 3
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 1.1..2.5 leases, write, unlock]
  others: [wait 0.03..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 2]
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: two-leases
    draw: long-work
    situations: [worker, long-waiter]
