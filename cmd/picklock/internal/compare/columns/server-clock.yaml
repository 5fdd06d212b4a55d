name: server-clock
about: The clocks of the servers jump ahead by more than the lease during a hold.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  clock server step +1.2..3 leases in section #2 of c1
  clock timeserver step +1.2..3 leases in section #2 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
