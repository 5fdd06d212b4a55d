name: redlock-minority
about: >
  Two of five Redis servers may be down, partitioned or slow, or lose requests and replies, and a client may crash. The
  other three servers form a majority.
servers: 5
lock: {name: job, lease: 1s}
clients: 3
program:
  others: [wait 1ms..100ms, lock for 4s, write, work 20ms..150ms, write, unlock, repeat 4]
faults: |
  maybe 1/2 down redis2 for 200ms..1s at 0s..500ms
  maybe 1/2 cut c1-redis2 for 100ms..600ms silent at 0s..500ms
  maybe 1/2 cut c2-redis4 for 100ms..600ms reset at 0s..500ms
  maybe 1/2 slow c3-redis4 by 10ms..60ms for 500ms at 0s..500ms
  maybe 1/2 lose reply of c1>redis4 on c1 before EVALSHA #1..20
  maybe 1/2 lose reply of c2>redis2 silent on c2 before EVALSHA #1..20
  maybe 1/2 lose request of c3>redis4 on c3 before EVALSHA #1..20
  maybe 1/4 crash c3 at 50ms..500ms
heal: 1s
until: 6s
grace: 2s
implementations:
  redis/redlock:
    why: two of five servers are not a quorum
  redis/redlock!half-is-enough:
    find: {M1: 50, mutual-exclusion: 50}
