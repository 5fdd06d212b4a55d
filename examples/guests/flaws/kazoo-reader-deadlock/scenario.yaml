name: stampede-read-shrunk
about: A shrunk run of stampede-read.
server: zookeeper
lock: {name: /job, lease: 1m}
clients: 2
timeserver: false
network: 1ms
program:
  c1: [read lock, unlock]
  c2: [lock, unlock]
until: 20s
heal: 1s
grace: 40s
implementations:
  python/ReadWrite:
    find: {lost-wakeup: 1}
