name: redis-late-acquire
about: An acquire arrives after its call has timed out and its connection was closed, and after many grants to others.
lock: {name: job, lease: 60s}
clients: 3
seeds: 1
program:
  c1: [wait 30ms, lock for 50ms, unlock]
  c2: [lock, unlock, wait 5ms, repeat 130]
  c3: [wait 3s, lock for 1s, unlock]
faults: |
  delay request of c1>redis by 2500ms on c1 before EVALSHA
heal: 3s
until: 5s
grace: 2s
