name: redlock-drift
about: >
  The holder's clock runs slow and the servers' clocks run fast. Their combined drift is within the drift allowance.
servers: 3
lock: {name: job, lease: 1s}
clients: 3
program:
  c1: [lock, write, work 2s, write, unlock]
  others: [wait 900ms, lock for 4s, write, work 10ms..50ms, write, unlock, repeat 2]
faults: |
  clock c1 drift -4500ppm..-2000ppm
  clock redis1 drift +2000ppm..+4500ppm
  clock redis2 drift +2000ppm..+4500ppm
  clock redis3 drift +2000ppm..+4500ppm
heal: 2s
until: 5s
grace: 2s
implementations:
  redis/redlock:
    knobs: {retry: 1ms, retry-max: 2ms}
    why: 1% of each lease is reserved for clock drift
  redis/redlock!no-drift-allowance:
    knobs: {retry: 1ms, retry-max: 2ms}
    find: {mutual-exclusion: 50}
