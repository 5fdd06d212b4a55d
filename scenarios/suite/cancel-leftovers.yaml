name: cancel-leftovers
about: Acquires are cancelled at each of their requests under a long lease, and must leave nothing behind.
needs: clean-up
seeds: 40
lock: {lease: 60s}
strategy: mixed
clients: 3
program:
  c1: [wait 1ms..60ms, lock, work 10ms..40ms, unlock, repeat 3]
  c2: [wait 1ms..60ms, lock for 1ms..60ms, work 10ms..40ms, unlock, try, work 10ms, unlock, repeat 2]
  c3: [wait 1ms..60ms, lock, work 10ms..100ms, unlock, wait 1s, repeat 3]
faults: |
  cancel call of c1 after request #1..4 of acquire #1..2 or after acquire #3
  maybe 1/2 cancel call of c1 as timeout before winning request of acquire #1..2
  maybe 1/2 delay winning request of acquire of c2 by 10ms..300ms
heal: 1s
until: 10s
grace: 30s
