name: swarm-shrunk
about: A shrunk run of swarm.
server: zookeeper
lock: {name: /job, lease: 4s}
seeds: 24
clients: 4
timeserver: false
network: 1ms
program:
  c1: [wait 50ms, lock, work 1s, unlock]
  c2: [wait 0s]
  c3: [lock, work 7s, unlock, lock, work 1s, unlock]
  c4: [wait 20ms, lock, work 5ms, unlock]
faults: |
  lose reply of c4>zookeeper silent on c4 before * #11
  lose reply of c4>zookeeper silent on c4 after *
until: 32s
heal: 16s
grace: 37s
implementations:
  java/Semaphore:
    find: {mutual-exclusion: 70}
