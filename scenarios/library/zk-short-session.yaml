name: zk-short-session
about: >
  Clients request a session timeout of 6s and are granted 2s. The holder is partitioned, and its session expires long
  before the timeout that it requested.
server: zookeeper
lock: {name: /lock, lease: 6s}
max-session-timeout: 2s
clients: 2
program:
  c1: [lock, write, work 4s, write, unlock]
  c2: [wait 50ms..200ms, lock, write, work 2500ms, write, unlock]
faults: |
  cut c1-zookeeper for 5s silent at 250ms..600ms
heal: 6s
until: 8s
implementations:
  zk/fair-repaired: {}
  zk/locker: {}
  zk/fair-repaired!requested-timeout:
    find: {mutual-exclusion: 5}
