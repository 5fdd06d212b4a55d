name: ensemble-behind-shrunk
about: "A run of ensemble-behind, made as small as it goes."
needs: zookeeper
server: zookeeper
replicas: 2
lock: {name: /job, lease: 4s}
clients: 3
network: 500µs..2ms
program:
  c1, c2, c3: [wait 8ms..800ms, lock for 1m4s, write, work 80ms..400ms, write, unlock, repeat]
faults: |
  slow zookeeper>replica1 by 483.968ms for 16s at start
  slow zookeeper>replica2 by 463.296ms for 16s at start
  cut c1-replica1 for 40ms on replica1 before FORWARD #9
  cut c2-replica1 for 40ms on replica1 before FORWARD #6
  cut c1-replica2 for 40ms on replica2 before FORWARD #6
  cut c2-replica2 for 40ms on replica2 before FORWARD #4
until: 32s
heal: 16s
grace: 37s
implementations:
  python/Lock:
    find: {lost-wakeup: 3}
