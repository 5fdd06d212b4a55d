name: minority
about: Under a long lease, a minority of the servers crashes for good.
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
