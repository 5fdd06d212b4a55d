name: job-session-expiry
about: ZooKeeper expires the session of a machine during its work.
needs: zookeeper
seeds: 4
settle: 2
aim: true
clients: 3
program:
  c1: [run 0.8..1 long, wait 0.05..0.3 leases, repeat]
  others: [wait 0.05..0.3 leases, run 0.5..1 short, repeat]
faults: |
  expire session of c1 in its section #1..2
heal: 2 leases
until: 3 leases + 1 bound
