name: readers-share
about: Readers hold the lock for long, and must not wait for each other.
needs: readers
lock: {lease: 60s}
seeds: 3
clients: 3
program:
  others: [wait 0s..50ms, read lock, work 20s, unlock]
heal: 0s
until: 70s
grace: 10s
