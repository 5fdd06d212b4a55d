name: preempted-threads
about: "Goroutines stall at mutex, atomic and channel operations while threads of one process contend."
needs: user-lock
lock: {name: job, lease: 1s}
clients: 2
settle: 2
network: 500µs..2ms
program:
  c1, c1/2, c2: [wait 2ms..100ms, lock for 16s, write, work 20ms..200ms, write, unlock, repeat]
faults: |
  stall c1 before site #1..4 for 10ms..150ms at start
  maybe 1/2 stall c1 before site #1..10 for 10ms..150ms at start
  maybe 1/2 stall c1 before site #5..24 for 10ms..150ms at start
strategy: mixed
until: 2.5s
heal: 2s
grace: 5s
