# How long may a holder be paused without losing its session? Ask it of zk/go-zookeeper, whose
# holder is not told of the loss.
#
# The lock takes five requests, so the server hears of the holder last at 9 L, and the holder is paused from 10 L on.
# The session ends at E, the end of the server's tick in which 9 L + time-out lies. The first ping after the pause arrives
# at 10 L + P + L, which is too late from
#
#     P = E - 11 L,    E = (floor((9 L + time-out) / tick) + 1) tick
#
# That is for ticks that begin at time 0. In a sweep or an envelope the seed draws their phase, so E lies anywhere in the
# tick that follows 9 L + time-out.
name: envelope-session
about: >
  A holder is paused as it sends a write, until after its session has expired. The write arrives while another client
  holds the lock.
server: zookeeper
lock: {name: /lock, lease: 2s}
clients: 2
network: 1ms
program:
  c1: [lock, write, work 100ms, unlock]
  c2: [wait 500ms, lock, write, work 1s, write, unlock]
faults: |
  pause c1 for 2600ms on c1 before WRITE
heal: 12s
until: 12s
grace: 4s
implementations:
  zk/fair-repaired: {}
