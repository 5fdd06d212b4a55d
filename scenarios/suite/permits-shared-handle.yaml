name: permits-shared-handle
about: Two goroutines acquire through one handle, and must take a permit each.
needs: permits, shared-handle
threads: handle
lock: {lease: 60s}
seeds: 4
clients: 2
program:
  c1, c1/2: [wait 1ms..30ms, lock, work 300ms..500ms, unlock]
  others: [wait 100ms..200ms, lock, work 500ms, unlock]
heal: 0s
until: 10s
grace: 10s
