name: redis-overload
about: Callers with a timeout ask for one lock four times as often as it can change hands.
lock: {name: job, lease: 3s}
clients: 150
network: 900us..1100us
timeserver: false
seeds: 1
program:
  others: [wait 0ms..50ms, lock for 50ms, unlock, repeat]
until: 500ms
grace: 1s
