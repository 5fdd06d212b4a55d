name: crossed
about: The workloads and faults of the suite meet the conditions of production, each pair at least once.
needs: user-lock
cases: crossed
seeds: 104
strategy: mixed
