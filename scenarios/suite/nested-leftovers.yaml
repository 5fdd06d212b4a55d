name: nested-leftovers
about: Holders re-enter under a long lease. After the last release nobody may have to wait for an expiry.
needs: reentry
seeds: 8
lock: {lease: 60s}
strategy: mixed
clients: 3
program:
  others: [wait 1ms..50ms, lock, nest 1..3 for 5s, write, work 10ms..100ms, write, unlock, repeat 3]
heal: 1s
until: 20s
grace: 40s
