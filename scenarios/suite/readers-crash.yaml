name: readers-crash
about: A reader crashes. Another reader's renewals must not keep its hold alive.
needs: readers, renewal
lock: {lease: 60s}
seeds: 2
clients: 3
program:
  c1: [read lock, work 10s, unlock]
  c2: [wait 1s, read lock, work 130s..140s, unlock]
  c3: [wait 129s, lock, write, work 1s, unlock]
faults: crash c1 at 2s
heal: 70s
until: 180s
grace: 10s
