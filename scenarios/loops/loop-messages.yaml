name: loop-messages
about: Requests and replies of the leader are lost or late.
seeds: 6
clients: 3
program:
  others: [wait 0..0.3 leases, loop]
reads: coalesced
faults: |
  lose reply of leader>server in section #1..2 of leader
  maybe 1/2 delay request of leader>server by 0.5..1.4 leases at 1 bound + 0..0.9 leases
  maybe 1/2 delay reply of leader>server by 0.5..1.4 leases at 1 bound + 0..0.9 leases
  maybe 1/2 lose request of leader>server silent at 1 bound + 0..0.9 leases
heal: 1 bound + 3 leases
until: 3 bounds + 4 leases
