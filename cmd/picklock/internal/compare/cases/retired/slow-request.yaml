# Forms that slow-request no longer runs. The names of their cases are released, so they keep working.
compare:
  - name: reply-in-time
    faults: delay reply to REQUEST by 0.7 leases
  - name: reply-before-timeout
    during: [acquire]
    program:
      c1: [wait 0.05 leases, lock until answered, write, work 0.9 leases, write, unlock]
      others: [wait 0.1 leases, lock until answered, write, work 0.6 leases, write, unlock]
    faults: delay reply to REQUEST by 0.25 leases
  - name: overtaken
    during: [acquire]
    program:
      c1: [wait 0.1 leases, lock until answered, write, work 0.6 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.1 leases, write, unlock]
      c3: [wait 0.9 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: delay REQUEST by 0.75 leases
