name: readers-threads
about: The readers that wait for a writer are threads of one process. All must acquire together.
needs: readers
lock: {lease: 60s}
seeds: 3
clients: 2
program:
  c1: [lock, write, work 200ms, unlock]
  c2, c2/2, c2/3: [wait 20ms..150ms, read lock, work 13s..18s, unlock]
heal: 0s
until: 60s
grace: 10s
