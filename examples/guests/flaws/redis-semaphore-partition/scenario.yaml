name: election-shrunk
about: "A run of election, made as small as it goes."
needs: renewal
lock: {name: job, lease: 1s}
seeds: 4
clients: 2
network: 500µs..2ms
program:
  c1, c2: [lock for 16s, lead 500ms..3s, unlock]
faults: |
  cut holder-redis for 1.671s silent in section of holder
until: 8s
heal: 4s
grace: 5s
implementations:
  node/lock:
    find: {L5: 1}
