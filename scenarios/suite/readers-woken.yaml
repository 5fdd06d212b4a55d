name: readers-woken
about: A writer releases while several readers wait. All must acquire, and a writer only after the last releases.
needs: readers
lock: {lease: 60s}
seeds: 6
strategy: mixed
clients: 4
program:
  c1: [lock, write, work 200ms, unlock, wait 14s, lock, write, work 1s, unlock]
  others: [wait 20ms..150ms, read lock, work 13s..18s, unlock]
heal: 0s
until: 30s
grace: 10s
