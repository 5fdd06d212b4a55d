name: session-expiry
about: ZooKeeper expires a client's session early.
server: zookeeper
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  expire session of c1 in its section #1
  expire session of waiter in section #3 of c2
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: early
    faults: expire session of c1 WHEN
