name: replica-partition
about: The replicas of the server are split in each way, with the holder on either side or reaching all of them.
needs: user-lock, one-primary
conditions: replica-partition
seeds: 18
settle: 1
clients: 2
program:
  c1: [wait 0.2..0.45 leases, lock for 16 leases, write, work 4 leases, write, unlock]
  c2: [wait 0.5..0.7 leases, lock for 16 leases, write, work 0.1..0.3 leases, write, unlock, repeat]
heal: 5 leases
until: 7 leases
