name: ensemble-behind
about: Followers lag, and a client reconnects to one that has not replicated its write.
needs: zookeeper
replicas: 2
seeds: 20
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.02..0.1 leases, write, unlock, repeat]
faults: |
  slow server>replica1 by 0.1..0.3 leases for 4 leases at start
  slow server>replica2 by 0.1..0.3 leases for 4 leases at start
  cut c1-replica1 for 0.01 leases on replica1 before FORWARD #1..10
  cut c2-replica1 for 0.01 leases on replica1 before FORWARD #1..10
  cut c1-replica2 for 0.01 leases on replica2 before FORWARD #1..10
  cut c2-replica2 for 0.01 leases on replica2 before FORWARD #1..10
heal: 4 leases
until: 8 leases
