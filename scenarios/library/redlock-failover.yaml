name: redlock-failover
about: >
  Each of five servers has a replica. One fails over to a replica that lacks the holder's key, and the holder still has
  a majority.
servers: 5
replicas: 1
lock: {name: job, lease: 1s}
clients: 3
program:
  c1: [lock, write, work 300ms..600ms, write, unlock]
  others: [wait 20ms..60ms, lock for 4s, write, work 20ms..100ms, write, unlock, repeat 3]
faults: |
  slow redis3>redis3.replica1 by 1s for 1s at start
  fail over redis3 in section of c1
heal: 1s
until: 4s
grace: 2s
implementations:
  redis/redlock: {}
