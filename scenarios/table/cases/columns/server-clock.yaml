name: server-clock
about: The clocks of the servers jump forward or back by up to four leases, or drift by 0.9 %.
clients: 4
program:
  c1: [wait 0.002..0.02 leases, lock until answered, write, work 0.6..0.8 leases, write, unlock]
  others: [wait 0.03..0.2 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  clock server step +1.2..3 leases at 0.1 leases
  clock timeserver step +1.2..3 leases at 0.1 leases
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: forward
    draw: any-work
    length: 3 leases
    faults: |
      clock server step +LENGTH WHEN
      clock timeserver step +LENGTH WHEN
  - name: back
    draw: any-work
    length: 3 leases
    faults: |
      clock server step -LENGTH WHEN
      clock timeserver step -LENGTH WHEN
  # Drift shows only if a rival asks just as the lease ends.
  - name: fast
    clients: 2
    program:
      c1: [wait 0.05 leases, lock until answered, write, work 1.1 leases, write, unlock]
      c2: [wait 1.041..1.05 leases, lock until answered, write, work 0.1 leases, write, unlock]
    faults: |
      clock server drift +9000ppm
      clock timeserver drift +9000ppm
  - name: slow
    situations: [worker, successor]
    faults: |
      clock server drift -9000ppm
      clock timeserver drift -9000ppm
