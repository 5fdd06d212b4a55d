name: handoff
about: One holder and one waiter under a long lease. No third client can hide a lost wake-up.
lock: {lease: 60s}
seeds: 60
clients: 2
program:
  c1: [lock, write, work 1ms..100ms, unlock, wait 2s, repeat 5]
  c2: [wait 1ms..30ms, lock, write, work 10ms, unlock, wait 2s, repeat 5]
heal: 0s
until: 11s
grace: 5s
