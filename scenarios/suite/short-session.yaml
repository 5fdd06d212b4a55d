name: short-session
about: ZooKeeper grants a shorter session timeout than the clients request, and the holder is partitioned.
needs: zookeeper
max-session-timeout: 0.5 leases
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.6..1.5 leases, write, unlock, repeat]
faults: |
  cut c1-server for 1..2 leases silent after write #1..3 of c1
heal: 4 leases
until: 6 leases
