name: time-server-restart
about: >
  The time server restarts between two holds of a client whose clock is behind. The GETSET lock's original time client
  never reconnects: on the closed connection it falls back to the local clock, so the lock writes a deadline in the
  past.
lock: {name: job, lease: 1s}
clients: 2
program:
  c1: [lock, work 10ms, unlock, wait 100ms..200ms, lock, write, work 300ms..500ms, write, unlock]
  c2: [wait 250ms..400ms, lock for 2s, write, work 50ms..100ms, write, unlock]
faults: |
  clock c1 offset -10s..-1500ms
  restart timeserver at 50ms..90ms
heal: 1s
until: 2s
grace: 1500ms
implementations:
  redis/getset:
    knobs: {time-published: "on"}
    find: {mutual-exclusion: 1}
    why: the first time request after the connection closes returns the client's local time
  redis/getset-repaired: {}
  redis/setnx-px: {}
