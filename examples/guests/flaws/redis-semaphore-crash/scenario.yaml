name: renewal-faults-shrunk
about: A shrunk run of renewal-faults.
needs: renewal
lock: {name: job, lease: 1s}
seeds: 80
clients: 1
settle: 1
timeserver: false
network: 1ms
program:
  c1: [lock, lead 1.5s..2.5s, unlock]
faults: |
  busy redis for 2ms before renewal of c1
until: 8s
heal: 5s
grace: 5s
implementations:
  node/lock:
    find: {lock-code: 1}
