name: nested-overstay
about: Holders re-enter just before or after their lease ends.
needs: reentry
seeds: 4
clients: 3
program:
  others: [wait 0.002..0.2 leases, lock for 16 leases, write, work 0.8..1.2 leases, nest 1..2 for 1 lease, write, work 0.1..0.5 leases, write, unlock, repeat]
heal: 0s
until: 8 leases
