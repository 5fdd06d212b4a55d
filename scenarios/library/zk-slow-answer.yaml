name: zk-slow-answer
about: >
  The reply that confirms an acquire is delayed, and the client's later messages are blocked. The session timeout runs
  from the request, not from the reply.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
program:
  c1: [wait 100ms, lock, write, work 4s, write, unlock, wait 3s, lock, write, unlock]
  c2: [wait 200ms..400ms, lock, write, work 2500ms, write, unlock]
faults: |
  delay reply of c1>zookeeper by 900ms..1250ms on c1 after EXISTS
  cut c1>zookeeper for 6s silent on c1 after EXISTS
heal: 7s
until: 9s
grace: 4s
implementations:
  zk/fair-repaired: {}
  zk/fair-repaired!deadline-from-answer:
    find: {mutual-exclusion: 50}
