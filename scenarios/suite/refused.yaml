name: refused
about: Under a long lease a single attempt is refused, and must leave nothing in the way of later waiters.
needs: user-lock
lock: {lease: 60s}
seeds: 3
clients: 3
program: # without TryLock the try waits for 1s, and so acquires
  c1: [lock, write, work 400ms, unlock]
  c2: [wait 150ms..300ms, try, work 10ms, unlock, wait 15s, lock, write, work 10ms, unlock]
  c3: [wait 2s, lock, write, work 10ms, unlock]
heal: 0s
until: 20s
grace: 10s
