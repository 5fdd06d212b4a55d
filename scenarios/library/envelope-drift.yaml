# How much too slow may the clock of a holder run?
#
# The holder asks at 0 and believes it holds until its clock has gone on by the lease less an allowance A, one percent of
# it and two milliseconds for the server's precision; by a clock that is too slow by D that is (lease - A) / (1 - D). The
# key ends one lease after the request was executed, which is its second message (the first tells that the server does
# not know the script yet), at 3 L. The contender, which sleeps until then by what the server tells it, holds a
# millisecond and 3 L later. So it breaks from
#
#     D = 1 - (lease - A) / (lease + 1 ms + 6 L)
name: envelope-drift
about: >
  The holder's clock runs slow, so it considers the lock held after its key has expired. The drift allowance covers only
  part of the error.
lock: {name: job, lease: 2s}
clients: 2
network: 1ms
timeserver: false
program:
  c1: [lock, work 10s, unlock]
  c2: [wait 20ms, lock, work 1s, unlock]
faults: |
  clock c1 drift -20000ppm
heal: 12s
until: 12s
grace: 15s
implementations:
  redis/setnx-px:
    knobs: {retry: 10s, retry-max: 10s}
    find: {mutual-exclusion: 1}
    why: the allowance is 1% of the lease, and the clock is 2% slow
