name: curator-null-path
about: A create is lost, and then the reply to its retry.
server: zookeeper
lock: {lease: 4s}
clients: 2
program:
  c1: [wait 1s, lock, work 0.1s, unlock, lock, work 0.1s, unlock]
  c2: [lock, work 8s, unlock, wait 1s, lock, work 0.1s, unlock]
faults: |
  lose request of c1>zookeeper on c1 before create
  lose reply of c1>zookeeper on c1 before create #2
heal: 8s
until: 20s
grace: 40s
