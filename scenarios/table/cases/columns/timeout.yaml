name: timeout
about: There is no fault, but callers give up their wait.
clients: 4
program:
  c1: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
  others: [wait 0.002..0.1 leases, lock for 0.002..0.3 leases, write, work 0.1..0.3 leases, write, unlock, repeat 4]
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: try
    program:
      c1: [wait 0.1 leases, try, write, work 0.1 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.3 leases, write, unlock, repeat 2]
      c3: [wait 0.15 leases, lock until answered, write, work 0.1 leases, write, unlock]
  - name: timed
    program:
      c1: [wait 0.1 leases, lock for 0.2..0.26 leases, write, work 0.1 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.3 leases, write, unlock, repeat 2]
      c3: [wait 0.15 leases, lock until answered, write, work 0.1 leases, write, unlock]
  - name: alone
    during: [acquire]
    program:
      c1: [wait 0.01 leases, lock, write, work 0.1 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.3 leases, write, unlock, repeat 2]
      c3: [wait 0.15 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: cancel call of c1 as timeout WHEN
  - name: queued
    during: [acquire]
    program:
      c1: [wait 0.1 leases, lock, write, work 0.1 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.3 leases, write, unlock, repeat 2]
      c3: [wait 0.15 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: cancel call of c1 as timeout WHEN
  - name: predecessor
    during: [acquire]
    program:
      c1: [wait 0.15 leases, lock until answered, write, work 0.1 leases, write, unlock]
      c2: [wait 0.05 leases, lock until answered, write, work 0.3 leases, write, unlock]
      c3: [wait 0.1 leases, lock, write, work 0.1 leases, write, unlock]
    faults: |
      gap of c1 for 20ms WHEN
      cancel call of c3 as timeout WHEN
  - name: impatient
    draw: timeouts
    enumerate: false
  - name: cancelled
    draw: timeouts
    enumerate: false
    faults: cancel call of waiter as timeout WHEN
