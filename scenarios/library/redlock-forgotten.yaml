name: redlock-forgotten
about: >
  The holder has a bare majority, because it was partitioned from two of five servers when it acquired. In half of the
  seeds one of its three servers restarts empty, and a second client gets a majority too.
servers: 5
lock: {name: job, lease: 1s}
clients: 3
program:
  c1: [lock, write, work 300ms..600ms, write, unlock]
  others: [wait 20ms..60ms, lock for 4s, write, work 20ms..100ms, write, unlock, repeat 3]
faults: |
  cut c1-redis4 for 100ms reset at start
  cut c1-redis5 for 100ms reset at start
  maybe 1/2 restart redis3 empty at 50ms..200ms
heal: 1s
until: 4s
grace: 2s
implementations:
  redis/redlock:
    find: {M2: 50, mutual-exclusion: 20}
    why: a server that loses its data must stay down for one lease, which the lock cannot enforce
