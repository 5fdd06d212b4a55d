name: downgrade
about: A writer reads and then downgrades while another writer waits. After its next downgrade a reader must get in.
needs: downgrade
lock: {lease: 60s}
seeds: 4
strategy: mixed
clients: 3
program:
  c1: [lock, work 300ms, read lock for 40s, work 100ms, unlock, write, work 300ms, downgrade for 40s, work 300ms, unlock,
       wait 3s, lock, work 1s, downgrade for 40s, work 15s, unlock]
  c2: [wait 50ms..700ms, lock, write, work 100ms, unlock]
  c3: [wait 4.3s..5.5s, read lock, work 100ms, unlock]
heal: 0s
until: 70s
grace: 10s
