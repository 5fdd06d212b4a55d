name: keys-threads
about: The threads of each process use different keys. A release, renewal or failure on one must leave the other alone.
needs: keys
seeds: 40
target: acquire, outer-release
strategy: mixed
settle: 2
clients: 2
program:
  c1, c2: [wait 0.002..0.2 leases, lock on a, work 0.02..0.3 leases, unlock, repeat]
  c1/2, c2/2: [wait 0.002..0.2 leases, lock on ab, work 0.2..2 leases, unlock, repeat]
heal: 4 leases
until: 8 leases
