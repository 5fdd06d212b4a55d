name: resent-release
about: >
  The client library resends a request whose reply is lost, as go-redis does by default. The request is executed twice,
  and the caller sees only the second reply.
lock: {name: job, lease: 2s}
clients: 3
retries: 3
program:
  c1: [lock for 1s, lock for 1s, work 10ms, unlock until answered, work 150ms, write, unlock until answered]
  others: [wait 20ms..100ms, lock for 5s, write, work 20ms..50ms, write, unlock, repeat 2]
faults: |
  lose reply of c1>redis on c1 before EVAL #2..4
heal: 300ms
until: 3s
grace: 500ms
implementations:
  redis/getset-repaired: {}
  redis/locker: {}
  redis/getset-repaired!resent-release-lost:
    find: {linearizability: 20}
    why: the first execution releases the lock; the second finds no key, and its reply is returned
  redis/getset-repaired!relative-count:
    find: {mutual-exclusion: 20}
    why: each execution of the request decrements the hold count
