name: late-start
about: A process starts during an outage that outlasts the retries of its client library.
needs: user-lock
seeds: 2
clients: 2
program:
  c1: [wait 80s, lock for 16 leases, write, work 10ms, unlock]
  others: [lock for 16 leases, write, work 10ms, unlock]
faults: |
  down server for 30..40s at 2s
  restart c1 at 2100ms
heal: 80s
until: 130s
