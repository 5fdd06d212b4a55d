name: readers-stream
about: Readers overlap without a break. With a fair lock the writer must still acquire.
needs: readers, fair
lock: {lease: 60s}
seeds: 2
clients: 5
program:
  c1: [wait 500ms, lock, write, work 10ms, unlock]
  others: [read lock, work 100ms..200ms, unlock, repeat]
heal: 0s
until: 7s
grace: 5s
