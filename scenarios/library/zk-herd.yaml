name: zk-herd
about: >
  All other clients queue up during the first hold, and then each holds the lock for a few milliseconds. There are no
  faults; the scenario measures the server load per handoff with many waiters (herd effect).
server: zookeeper
lock: {name: /lock, lease: 10s}
clients: 20
program:
  c1: [lock, write, work 300ms, unlock]
  others: [wait 20ms..150ms, lock, write, work 4ms, unlock]
heal: 0s
until: 30s
grace: 5s
implementations:
  zk/fair: {}
  zk/fair-repaired: {}
  zk/go-zookeeper: {}
  zk/herd: {}
  zk/polling:
    knobs: {interval: 10ms}
