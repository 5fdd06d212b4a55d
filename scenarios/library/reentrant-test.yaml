name: reentrant-test
about: >
  The GETSET lock's original test: for 60s, five clients repeatedly acquire the lock and re-acquire it up to four times.
  There are no faults and critical sections are far shorter than the lease, so it finds none of the lock's bugs.
seeds: 1
lock: {name: lock.lock, lease: 10s}
clients: 5
network: 500us..2ms
program:
  others: [lock for 5s, nest 0..4 for 5s, unlock, repeat]
heal: 0s
until: 60s
grace: 5s
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
