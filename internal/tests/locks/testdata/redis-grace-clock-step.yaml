name: redis-grace-clock-step
about: The server's clock jumps after its first grace period, and the holder does not hear of it.
server: redis
clients: 3
program:
  c1: [wait 1.5 leases, lock until answered, write, work 2 leases, write, unlock]
  c2: [wait 1.7 leases, lock until answered, write, work 0.3 leases, write, unlock]
  c3: [lock until answered, unlock]
faults: |
  cut c1-server for 2 leases silent in section of c1
  clock server step +3 leases in section of c1
heal: 5 leases
until: 12 leases
grace: 6 leases
black-box: true
