name: prompt
about: Under a long lease, failed and cancelled acquires must not make anybody wait for an expiry.
needs: clean-up
lock: {lease: 60s}
seeds: 20
clients: 4
program:
  c1: [wait 1ms..100ms, lock for 50ms..1s, write, work 10ms..150ms, write, unlock, repeat]
  others: [wait 1ms..100ms, lock for 16s, write, work 10ms..150ms, write, unlock, repeat]
faults: |
  maybe 1/2 cut c2-server for 50ms reset after acquire #2..6 of c2
  maybe 1/2 lose reply to winning request of acquire #1..3 of c1 silent
  maybe 1/2 delay winning request of acquire #1..3 of c1 by 0.1s..2s
  maybe 1/2 cancel call of c3 after winning request of acquire #1..3
heal: 1s
until: 3s
grace: 8s
