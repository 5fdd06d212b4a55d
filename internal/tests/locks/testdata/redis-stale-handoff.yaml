name: redis-stale-handoff
about: >
  A handoff message is delayed until its key has expired. Meanwhile its waiter was paused, and has queued again
  behind another holder.
lock: {name: job, lease: 3s}
clients: 3
seeds: 3
program:
  c1: [lock, work 300ms, unlock]
  c2: [wait 50ms, lock, write, work 500ms, write, unlock]
  c3: [wait 100ms, lock, write, work 6s, write, unlock]
faults: |
  delay event of c2>redis by 5s..6s at 200ms
  pause c2 for 3500ms at 250ms
heal: 7s
until: 12s
