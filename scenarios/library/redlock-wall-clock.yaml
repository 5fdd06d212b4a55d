name: redlock-wall-clock
about: >
  A client's wall clock steps back during an acquire. Its monotonic clock is unaffected.
servers: 3
lock: {name: job, lease: 300ms}
clients: 2
program:
  c1: [wait 1ms, lock, write, work 600ms, write, unlock]
  c2: [wait 50ms..100ms, lock for 4s, write, work 50ms..150ms, write, unlock, repeat 2]
faults: |
  clock c1 step -2s..-100ms on c1 before EVAL
heal: 500ms
until: 3s
grace: 1s
implementations:
  redis/redlock:
    knobs: {retry-max: 20ms}
    why: validity is measured on the monotonic clock
  redis/redlock!wall-clock-validity:
    knobs: {retry-max: 20ms}
    find: {mutual-exclusion: 20}
