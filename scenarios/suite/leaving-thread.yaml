name: leaving-thread
about: Under a long lease one of two waiting threads gives up, and the other must still be woken.
needs: user-lock, tidy-waiters
lock: {lease: 60s}
seeds: 4
clients: 2
program:
  c1: [lock, write, work 1500ms, unlock]
  c2: [wait 400ms..500ms, lock for 200ms..400ms, work 10ms, unlock]
  c2/2: [wait 400ms..500ms, lock, write, work 10ms, unlock]
heal: 0s
until: 20s
grace: 10s
