name: clock-skew
about: >
  One client's clock is ahead by less than the lease, and it waits while another client holds the lock for 200ms. If
  clients check expiry against their own clocks, the lease is shorter by the skew, and may end during that hold.
lock: {name: job, lease: 500ms}
clients: 2
program:
  c1: [lock, write, work 200ms, write, unlock]
  c2: [wait 20ms..40ms, lock for 300ms, write, work 20ms, write, unlock]
faults: |
  clock c2 offset +100ms..490ms
heal: 0s
until: 600ms
grace: 1s
implementations:
  redis/getset: {}
  redis/getset-classic:
    find: {R36: 20, mutual-exclusion: 20}
    why: the waiter checks the holder's expiry time against its own clock
  redis/getset-repaired: {}
