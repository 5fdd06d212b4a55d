name: keys-partial
about: An acquire of two keys times out because one is held. The other key must be free afterwards.
needs: multi-key
lock: {lease: 60s}
seeds: 4
clients: 5
program:
  c1: [lock on b, work 20s, unlock]
  c2: [wait 100ms, lock for 500ms..1s on a b, unlock]
  c3: [wait 100ms, lock for 500ms..1s on b c, unlock]
  c4: [wait 3s, lock on a, work 10ms, unlock]
  c5: [wait 3s, lock on c, work 10ms, unlock]
heal: 0s
until: 25s
grace: 10s
