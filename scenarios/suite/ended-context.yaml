name: ended-context
about: The context of Lock ends as Lock returns, and the holder works for longer than a lease.
needs: go-lock
seeds: 2
clients: 3
# c3 keeps its context, so that a lock which ends the other holds at once still has holds to check.
program:
  c1: [wait 0.002..0.2 leases, lock for 16 leases and cancel, write, work 1.5..2 leases, write, unlock, repeat]
  c2: [wait 0.002..0.2 leases, lock for 16 leases and time out, write, work 1.5..2 leases, write, unlock, repeat]
  c3: [wait 0.002..0.2 leases, lock for 16 leases, write, work 1.5..2 leases, write, unlock, repeat]
heal: 0s
until: 8 leases
