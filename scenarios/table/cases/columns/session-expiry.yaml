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
    draw: any-work
    faults: expire session of c1 WHEN
  # The holder's link is slower than the next client's, so its news of the expiry comes later too.
  - name: distant
    situations: [waiter]
    during: [work]
    faults: |
      slow c1-zookeeper by 10ms for 4 leases at start
      expire session of c1 WHEN
