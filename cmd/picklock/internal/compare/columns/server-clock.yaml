name: server-clock
about: The clocks of the servers jump ahead by more than the lease, in the middle of a hold.
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 0.6..0.8 leases, write, unlock]
  others: [wait 0.03..0.2 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  clock server step +1.2..3 leases at 0.1 leases
  clock timeserver step +1.2..3 leases at 0.1 leases
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
