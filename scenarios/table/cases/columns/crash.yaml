name: crash
about: A client crashes, for good or with a restart.
clients: 4
program:
  others: [wait 0.002..0.1 leases, lock until answered, write, work 0.1..0.3 leases, write, unlock, repeat 4]
faults: |
  crash c1 silent in its section #1..2
  crash c2 silent after winning request of acquire #2
heal: 4 leases
until: 16 leases
grace: 12 leases
black-box: true
as-deployed: true
compare:
  - name: for-good
    draw: any-work
    faults: crash c1 silent WHEN
  - name: restart
    draw: any-work
    faults: restart c1 WHEN
