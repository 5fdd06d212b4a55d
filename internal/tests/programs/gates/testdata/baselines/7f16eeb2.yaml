# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Lock
    name: errors/handle/failed-acquire
    seeds: 1
    signatures: Lock
    needs: a severe fault
    in: swarm 1-24
    reason: "recorded by picklock devel; no reason given yet"
known: []
