name: reentry
about: There is no fault, but a holder acquires again, also after its lease, or a second thread of its process asks.
clients: 2
program:
  c1: [wait 0.01 leases, lock until answered, write, work 0.1..0.2 leases, write, unlock]
  c1/2: [wait 0.02..0.08 leases, lock until answered, write, work 0.05..0.2 leases, write, unlock]
  c2: [wait 0.09..0.3 leases, lock until answered, write, work 0.05 leases, write, unlock]
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: nested
    needs: reentry
    clients: 2
    program:
      c1: [wait 0.01 leases, lock until answered, write, lock, work 0.05 leases, unlock, work 0.1 leases, write, unlock]
      c2: [wait 0.02..0.12 leases, lock until answered, write, nest 1..3, write, unlock]
  # The rival comes after the re-acquire, so the lease has run out without harm.
  - name: after-lease
    needs: reentry
    clients: 2
    program:
      c1: [wait 0.01 leases, lock until answered, write, wait 1.1 leases, lock, work 0.1 leases, unlock, work 0.2 leases, write, unlock]
      c2: [wait 1.15..1.3 leases, lock until answered, write, work 0.05 leases, write, unlock]
  - name: after-takeover
    needs: reentry
    clients: 2
    program:
      c1: [wait 0.01 leases, lock until answered, write, wait 1.2 leases, lock, write, work 0.05 leases, unlock, unlock]
      c2: [wait 1.05..1.15 leases, lock until answered, write, work 0.25 leases, write, unlock]
  - name: shared-handle
    needs: shared-handle
    clients: 2
    program:
      c1: [wait 0.01 leases, lock until answered, write, work 0.1..0.2 leases, write, unlock]
      c1/2: [wait 0.02..0.08 leases, lock until answered, write, work 0.05..0.2 leases, write, unlock]
      c2: [wait 0.09..0.3 leases, lock until answered, write, work 0.05 leases, write, unlock]
