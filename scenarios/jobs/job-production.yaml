name: job-production
about: Faults hit a client that has the default retries and timeouts of go-redis.
needs: redis
production: true
seeds: 4
settle: 2
aim: true
clients: 3
program:
  c1: [wait 0.03..0.2 leases, run 0.3..1 short, repeat]
  c2: [run 0.3..1 short, wait 0.05..0.3 leases, repeat]
  c3: [wait 0.05..0.4 leases, run 0.3..1 short, repeat]
target: acquire
heal: 3 leases
until: 4 leases + 1 bound
