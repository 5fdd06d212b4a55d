name: clock-step-back-shrunk
about: A shrunk run of clock-step-back.
needs: redis, user-lock
lock: {name: job, lease: 1s}
seeds: 2
clients: 2
timeserver: false
network: 1ms
program:
  c1: [lock, work 2s, unlock]
  c2: [lock, work 5ms, unlock]
faults: |
  clock c1 step -200ms after acquire
until: 8s
heal: 3s
grace: 5s
implementations:
  node/lock:
    find: {L5: 1}
