name: heedless-handle
about: Threads that share one handle overstay their lease, and release a lock that has a new holder.
needs: shared-handle
seeds: 6
threads: handle
clients: 2
program:
  c1, c1/2, c2, c2/2: [wait 0.002..0.2 leases, lock for 16 leases, write, wait 0.2..1.8 leases, unlock, repeat]
heal: 0s
until: 8 leases
