name: election
about: >
  Clients elect a leader with a lock, which redis/setnx-px renews in the background. A leader is partitioned, and in
  half of the seeds one crashes. A leader acts until its lock signals the loss, which must happen before the next leader
  is elected.
lock: {name: leader, lease: 300ms}
clients: 3
program:
  others: [wait 1ms..50ms, lock for 4s, write, lead 200ms..1500ms, write, unlock, repeat]
faults: |
  cut holder-redis for 400ms..900ms silent in section #1..3 of holder
  maybe 1/2 crash holder silent in its section #2..5
heal: 2s
until: 4s
grace: 1s
implementations:
  redis/setnx-px:
    knobs: {renew: "on"}
  redis/getset-repaired: {}
  redis/getset-repaired!no-loss-report:
    find: {one-leader: 20}
