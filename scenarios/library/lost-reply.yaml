name: lost-reply
about: >
  The server executes a request and the reply is lost, so the client does not know the outcome. This hits an acquire, or
  an inner release that is then retried.
lock: {name: job, lease: 2s}
clients: 3
program:
  c1: [lock for 1s, lock for 1s, work 10ms, unlock until answered, work 100ms, write, unlock]
  others: [wait 20ms..100ms, lock for 5s, write, work 20ms..50ms, write, unlock, repeat 2]
faults: |
  maybe 1/2 lose reply of c1>redis on c1 before SETNX
  maybe 1/2 lose reply of c1>redis on c1 before SET #2
heal: 300ms
until: 3s
grace: 500ms
implementations:
  redis/getset:
    find: {R9: 50, R16: 50, mutual-exclusion: 50}
    why: a retried request is indistinguishable from a new one
  redis/getset-repaired:
    faults: &unanswered |
      maybe 1/2 lose reply of c1>redis on c1 before EVAL
      maybe 1/2 lose reply of c1>redis on c1 before EVAL #2..3
  redis/setnx-px:
    faults: |
      lose reply of c1>redis on c1 before EVAL
  redis/getset-repaired!no-cleanup-after-unknown:
    faults: *unanswered
    find: {liveness: 50}
  redis/getset-repaired!relative-count:
    faults: *unanswered
    find: {mutual-exclusion: 100}
