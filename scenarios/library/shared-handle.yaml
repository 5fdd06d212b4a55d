name: shared-handle
about: >
  Two threads share a lock object that is meant for one owner. A reentrant lock treats the second thread's acquire as a
  re-entry, so both hold the lock.
lock: {name: job, lease: 2s}
clients: 2
threads: handle
program:
  c1: [lock, write, work 100ms..200ms, write, unlock]
  c1/2: [wait 10ms..50ms, lock for 2s, write, work 20ms..60ms, write, unlock]
  c2: [wait 10ms..100ms, lock for 2s, write, work 20ms..60ms, write, unlock]
heal: 0s
until: 3s
grace: 3s
implementations:
  redis/getset:
    find: {mutual-exclusion: 20}
    why: the lock is reentrant, and the owner ID belongs to the object, not the thread
