name: reboot
about: c1 loses its power while its second acquire awaits a retransmission, and is back before that is due.
lock: {name: job, lease: 3s}
clients: 2
network: 1ms
program:
  c1: [lock, unlock, wait 300ms, lock, unlock]
  c2: [wait 650ms, try, unlock]
faults: |
  drop 100% of c1>redis for 100ms at 250ms
  crash c1 silent at 400ms
  restart c1 at 410ms
heal: 1s
until: 5s
