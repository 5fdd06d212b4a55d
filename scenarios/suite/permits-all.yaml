name: permits-all
about: One client more than there are permits, and long holds. Every permit must be usable, also after its release.
needs: permits
lock: {lease: 60s}
seeds: 4
strategy: mixed
clients: 3
program:
  others: [wait 0s..4ms, lock, work 15s, unlock, repeat 2]
heal: 0s
until: 60s
grace: 10s
