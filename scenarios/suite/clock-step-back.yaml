name: clock-step-back
about: A client's wall clock steps back during its acquire, and it then works until the deadline that its lock states.
needs: redis, user-lock
seeds: 2
clients: 2
program:
  c1: [lock, write, work 1.8..2.2 leases, write, unlock]
  c2: [wait 0.2..0.9 leases, lock, write, work 0.1 leases, unlock, wait 2 leases, repeat 2]
faults: clock c1 step -3..-1 leases after winning request of acquire
heal: 3 leases
until: 8 leases
