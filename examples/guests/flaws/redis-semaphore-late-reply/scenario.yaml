name: late-acquire-shrunk
about: "A run of late-acquire, made as small as it goes."
lock: {name: job, lease: 1s}
seeds: 4
clients: 3
network: 500µs..2ms
program:
  c1: [wait 0s]
  c2: [wait 2ms..200ms, lock for 16s, write, work 20ms..1s, write, unlock, repeat 6]
  c3: [wait 2ms..200ms, lock for 16s, write, work 20ms..300ms, write, unlock, repeat]
faults: |
  delay reply to request #7 of acquire of c2 by 1.384s
until: 8s
heal: 4s
grace: 5s
implementations:
  node/lock:
    find: {L5: 1}
