# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/FailsOpen
    name: overlap/unchecked/limit
    seeds: 2
    signatures: Lock
    needs: a fault
    in: error-replies 1-6 + server-away 1-4
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/FailsOpen
    name: overlap/unknown/overlap
    seeds: 8
    signatures: Lock
    needs: a fault
    in: error-replies 1-6 + server-away 1-4
    reason: "recorded by picklock devel; no reason given yet"
known: []
