name: redis-failed-release
about: The first release of a hold fails. Its key would block the waiter for a long lease.
server: redis
lock: {lease: 60s}
clients: 2
seeds: 2
program:
  c1: [lock, write, work 200ms, unlock]
  c2: [wait 100ms, lock, write, unlock]
faults: |
  cut c1-server for 6s silent in section of c1
heal: 8s
until: 20s
grace: 40s
black-box: true
