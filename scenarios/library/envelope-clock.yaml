# How far may the time source of a contender be ahead of that of the holder?
#
# The holder reads the time after one latency L, and its record is good for the lease and a millisecond from there, in
# whole milliseconds; it is dead in the next one. The contender judges it by its fourth message, 7 L after it has waited
# for W. With a reading that is ahead by S the record is dead to it when W + 7 L + S >= L + lease + 2 ms, so it breaks from
#
#     S = lease + 2 ms - W - 6 L
#
# Once the holder is done the contender asks again, so that also where it was refused there are two who held the lock, and
# mutual exclusion is put to the test.
name: envelope-clock
about: >
  The time server's clock jumps forward between the holder's reading and a contender's, as if they used different time
  servers. A jump of at least the remaining lease makes a valid lock look expired.
lock: {name: job, lease: 10s}
clients: 2
network: 1ms
program:
  c1: [lock, work 5s, unlock]
  c2: [wait 2s, try, work 1s, unlock, wait 4s, lock, work 10ms, unlock]
faults: |
  clock timeserver step +8s at 1s
heal: 5s
until: 6s
grace: 10s
implementations:
  redis/getset:
    find: {R12: 1, mutual-exclusion: 1}
    why: the lock trusts its time source
