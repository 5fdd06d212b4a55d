name: keys-independent
about: Holders of different keys, in one process too, must not wait for each other. One key is a prefix of another.
needs: keys
lock: {lease: 60s}
seeds: 4
clients: 3
program:
  c1: [wait 0s..50ms, lock on a, work 15s, unlock]
  c1/2: [wait 0s..50ms, lock on ab, work 12s..18s, unlock]
  c2: [wait 14s, lock on a, work 15s, unlock]
  c3: [wait 14s, lock on ab, work 15s, unlock]
heal: 0s
until: 40s
grace: 10s
