name: steps
about: Each step of the lock meets each disturbance. There is one seed for each case, up to this limit.
needs: user-lock
cases: enumerated
seeds: 5000
