name: none
about: Clients contend without a fault, with ordinary and with very short critical sections.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: ordinary
    draw: short-work
    situations: [first, waiter]
  - name: brief-pair
    clients: 2
    program:
      others: [wait 0s..4ms, lock until answered, work 0s..4ms, unlock, repeat 8]
  - name: brief-crowd
    program:
      others: [wait 0s..4ms, lock until answered, work 0s..4ms, unlock, repeat 8]
