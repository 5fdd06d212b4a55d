name: zk-behind
about: >
  Followers lag behind the leader. A client sends a write through one follower, loses the connection, and reconnects to
  a server that may not have replicated the write.
server: zookeeper
replicas: 2
lock: {name: /lock, lease: 1s}
clients: 3
program:
  others: [wait 1ms..100ms, lock for 8s, write, work 10ms..50ms, write, unlock until answered, repeat]
faults: |
  slow zookeeper>replica1 by 150ms..300ms for 4s at start
  slow zookeeper>replica2 by 150ms..300ms for 4s at start
  cut c1-replica1 for 10ms on replica1 before FORWARD #1..10
  cut c2-replica1 for 10ms on replica1 before FORWARD #1..10
  cut c1-replica2 for 10ms on replica2 before FORWARD #1..10
  cut c2-replica2 for 10ms on replica2 before FORWARD #1..10
heal: 4s
until: 8s
grace: 10s
implementations:
  zk/fair-repaired: {}
  zk/locker: {}
  zk/polling:
    find: {mutual-exclusion: 50}
    why: an unlock without a reply is retried, and deletes the next holder's node
