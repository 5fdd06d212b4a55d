name: heedless
about: Threads overstay their lease, and release a lock that has a new holder.
seeds: 6
clients: 2
program:
  c1, c1/2, c2, c2/2: [wait 0.002..0.2 leases, lock for 16 leases, write, wait 0.2..1.8 leases, unlock, repeat]
heal: 0s
until: 8 leases
