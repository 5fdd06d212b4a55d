name: redlock5-minority
about: One server of three is down, and two clients split the other two.
servers: 3
lock: {lease: 1s}
clients: 2
program:
  c1, c2: [wait 0.1s, lock, work 0.1s, unlock]
faults: |
  crash redis3 at start
heal: 1s
until: 2s
grace: 5s
