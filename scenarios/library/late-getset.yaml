name: late-getset
about: >
  A waiter reads the expired lock of a crashed holder, and its GETSET is delayed. It arrives when the lock has a new
  holder or is free. For the other locks an acquire script is delayed.
lock: {name: job, lease: 500ms}
clients: 4
program:
  c1: [lock, work 2s, unlock]
  c2: [wait 450ms..500ms, lock for 3s, write, work 10ms..60ms, write, unlock]
  c3: [wait 502ms..506ms, lock for 3s, write, work 5ms..20ms, write, unlock, wait 200ms, lock for 3s, unlock]
  c4: [wait 530ms..600ms, lock for 3s, write, work 20ms..200ms, write, unlock]
faults: |
  crash c1 on c1 after SETNX or on c1 after EVAL
  delay c2>redis by 30ms..250ms on c2 before GETSET
heal: 600ms
until: 3s
grace: 300ms
implementations:
  redis/getset:
    find: {R2: 200, R3: 100, mutual-exclusion: 50}
    why: GETSET overwrites the key unconditionally
  redis/getset-repaired: &delayed
    faults: |
      crash c1 on c1 after EVAL
      delay c2>redis by 30ms..250ms on c2 before EVALSHA #2..8
  redis/setnx-px: *delayed
