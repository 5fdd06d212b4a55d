# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Job
    name: stuck/open/silent
    seeds: 2
    signatures: job
    needs: no fault
    in: job-fails 1-2
    reason: "recorded by picklock devel; no reason given yet"
known: []
