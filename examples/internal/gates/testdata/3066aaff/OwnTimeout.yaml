# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/OwnTimeout
    name: errors/needless/acquire
    seeds: 14
    signatures: Lock
    needs: no fault
    in: late-clean-up 1-4 + swarm 1-24
    reason: "recorded by picklock devel; no reason given yet"
known: []
