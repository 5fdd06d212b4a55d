name: keys-order
about: Clients name the same keys in opposite orders at the same time. The lease is too long to break a deadlock.
needs: multi-key
lock: {lease: 60s}
seeds: 30
strategy: mixed
clients: 2
program:
  c1: [wait 0s..3ms, lock on a b, work 1ms..10ms, unlock, repeat 3]
  c2: [wait 0s..3ms, lock on b a, work 1ms..10ms, unlock, repeat 3]
heal: 0s
until: 5s
grace: 20s
