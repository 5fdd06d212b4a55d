name: foreign-key
about: >
  A third party stores a list under the lock's key and later deletes it. Until then, no acquire may report success.
lock: {name: job, lease: 500ms}
clients: 2
program:
  others: [wait 1ms..50ms, lock for 1s, write, unlock, wait 550ms, lock for 1s, write, work 20ms..60ms, write, unlock]
faults: |
  add job as list on redis
  remove job on redis at 200ms..500ms
heal: 600ms
until: 2s
grace: 500ms
implementations:
  redis/getset: {}
  redis/getset-repaired: {}
  redis/setnx-px: {}
