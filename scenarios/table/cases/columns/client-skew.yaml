name: client-skew
about: A client's clock jumps forward or back by up to four leases, or drifts by 0.9 %.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  clock c2 step +1.2..3 leases in section #1 of c1
  clock c3 step -1.2..3 leases in section #1 of c1
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: forward
    draw: any-work
    length: 3 leases
    faults: clock c1 step +LENGTH WHEN
  - name: back
    draw: any-work
    length: 3 leases
    faults: clock c1 step -LENGTH WHEN
  - name: fast
    situations: [waiter, long-waiter]
    faults: clock c1 drift +9000ppm
  # Drift shows only if a rival asks just as the lease ends.
  - name: slow
    clients: 2
    program:
      c1: [wait 0.05 leases, lock until answered, write, work 1.1 leases, write, unlock]
      c2: [wait 1.05..1.059 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: clock c1 drift -9000ppm
