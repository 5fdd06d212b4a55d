name: stampede
about: Clients start together under a long lease. Without faults, nobody may have to wait for an expiry.
seeds: 40
lock: {lease: 60s}
strategy: mixed
clients: 4
program:
  others: [wait 0s..4ms, lock, write, work 1ms..8ms, unlock, repeat 3]
heal: 1s
until: 20s
grace: 40s
