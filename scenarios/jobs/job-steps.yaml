name: job-steps
about: Each step of the job meets each disturbance. There is one seed for each case, up to this limit.
cases: enumerated
seeds: 5000
