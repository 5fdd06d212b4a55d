# How long may a client be paused between the execution of its request and the answer?
#
# The key ends one lease after the request was executed. The contender sleeps until then by what the server tells it (its
# own pauses between two attempts are longer here): it learns of that one L late, and holds a millisecond and 2 L later.
# The client wakes after a pause of P and works for W.
# Without the check of validity it breaks where P + W > lease + 1 ms + 3 L, so from
#
#     P = lease + 1 ms + 3 L - W
#
# as long as P is below two seconds: then the request has timed out, and the client knows nothing of its hold.
#
# With the check no pause breaks it: the hold ends one lease after the client asked, whenever it learns of that.
name: envelope-pause
about: >
  A client is paused after its acquire is executed and before the reply arrives. When it resumes, much of its lease has
  elapsed.
lock: {name: job, lease: 1s}
clients: 2
network: 1ms
timeserver: false
program:
  c1: [lock, work 500ms, unlock]
  c2: [wait 20ms, lock, work 10s, unlock]
faults: |
  pause c1 for 600ms on c1 after EVAL
heal: 12s
until: 12s
grace: 15s
implementations:
  redis/setnx-px: {knobs: {retry: 10s, retry-max: 10s}}
  redis/setnx-px!no-validity-check:
    knobs: {retry: 10s, retry-max: 10s}
    find: {mutual-exclusion: 1}
    why: the client counts the lease from the reply, and the server from the request
