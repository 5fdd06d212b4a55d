name: generated
about: Random programs meet random faults and conditions. A budget adds more of them.
needs: user-lock
cases: generated
seeds: 4
strategy: mixed
