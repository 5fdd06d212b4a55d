name: minority
about: The lease is long, and a minority of the servers is gone for good. The others must be enough.
needs: majority
lock: {lease: 60s}
seeds: 4
clients: 3
program:
  others: [wait 1ms..100ms, lock, write, work 10ms..150ms, write, unlock, repeat]
faults: |
  crash minority at 10ms..1s
heal: 1s
until: 3s
grace: 20s
