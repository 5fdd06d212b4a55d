name: cancelled-wait
about: >
  The acquire of the next waiter in the queue is cancelled. zk/fair returns as if it had acquired the lock.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 3
program:
  c1: [lock, write, work 600ms, write, unlock]
  others: [wait 50ms..200ms, lock, write, work 100ms, write, unlock]
faults: |
  cancel call of next at 300ms..500ms
heal: 800ms
until: 4s
grace: 3s
implementations:
  zk/fair:
    find: {mutual-exclusion: 20}
    why: an interrupt ends the wait, and Lock reports success without checking the queue
  zk/fair-repaired: {}
  zk/polling:
    faults: |
      cancel call of waiter at 300ms..500ms
  zk/go-zookeeper: {}
  zk/fair-repaired!error-enters:
    find: {mutual-exclusion: 20}
