name: redlock-slow-server
about: >
  One server is so slow that the client resends its request, and both replies arrive within the timeout. Another client
  holds the other two servers.
servers: 3
lock: {name: job, lease: 1s}
clients: 2
program:
  c1: [wait 6ms..15ms, lock for 3s, write, work 20ms..50ms, write, unlock, repeat 2]
  c2: [lock for 3s, write, work 60ms..100ms, write, unlock, repeat 2]
faults: |
  cut c2-redis1 for 60ms reset at start
  delay c1>redis1 by 25ms..35ms on c1 before EVAL
heal: 300ms
until: 4s
grace: 2s
implementations:
  redis/redlock:
    why: each server has one vote, however many replies it sends
  redis/redlock!answers-counted:
    find: {M1: 50, mutual-exclusion: 50}
