name: loop-steps
about: Each step of the loop meets each disturbance. There is one seed for each case, up to this limit.
cases: enumerated
seeds: 5000
