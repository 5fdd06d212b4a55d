name: redlock-slow-answers
about: >
  One client has slow links to two of three servers, so much of its first key's lease has elapsed when it reaches a
  majority.
servers: 3
lock: {name: job, lease: 300ms}
clients: 2
program:
  c1: [lock, write, work 400ms, write, unlock, repeat 2]
  c2: [wait 150ms, lock for 4s, write, work 50ms..150ms, write, unlock, repeat 3]
faults: |
  slow c1-redis2 by 50ms..140ms for 400ms at 0s
  slow c1-redis3 by 50ms..140ms for 400ms at 0s
heal: 1s
until: 4s
grace: 1s
implementations:
  redis/redlock: &patient
    knobs: {ask-timeout: 290ms, retry-max: 20ms}
    why: validity is counted from before the first request
  redis/redlock!no-validity-check:
    knobs: {ask-timeout: 290ms, retry-max: 20ms}
    find: {mutual-exclusion: 50}
