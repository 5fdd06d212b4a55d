name: extremes
about: A workload of the suite has one quantity at its extreme, such as the length of a hold, an outage or a clock error.
needs: user-lock
cases: extreme
seeds: 86
strategy: mixed
