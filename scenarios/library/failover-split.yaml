name: failover-split
about: >
  A fully synchronized replica is promoted, but the old primary keeps serving for a while (split brain). Clients still
  connected to it acquire the lock there, while others acquire it on the new primary.
replicas: 1
lock: {name: job, lease: 1s}
clients: 4
program:
  others: [wait 1ms..50ms, lock for 4s, write, work 20ms..100ms, write, unlock, repeat 5]
faults: |
  fail over redis losing nothing while the old one goes on for 200ms..500ms at 100ms..300ms
  cut c1-redis for 10ms reset at 310ms
heal: 1s
until: 4s
grace: 2s
implementations:
  redis/setnx-px:
    find: {R35: 50}
    why: two primaries grant the lock independently
