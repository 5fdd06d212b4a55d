name: redlock-renewal
about: >
  Critical sections can outlast the lease, and one client is partitioned from two of three servers. A renewal must count
  only if it succeeds on a majority.
servers: 3
lock: {name: job, lease: 300ms}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 100ms..900ms, write, unlock, wait 10ms..100ms, repeat 2]
faults: |
  cut c1-redis2 for 300ms..900ms silent at 50ms..400ms
  cut c1-redis3 for 300ms..900ms silent at 50ms..400ms
heal: 1500ms
until: 6s
grace: 1s
implementations:
  redis/redlock:
    knobs: {renew: "on"}
    why: without a majority the deadline is not extended
  redis/redlock!extension-without-quorum:
    knobs: {renew: "on"}
    find: {mutual-exclusion: 50}
