# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/OneShot
    name: errors/handle/failed-acquire
    seeds: 1
    signatures: Lock
    needs: a fault
    in: crash 1-4 + lost-release 1-4
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/OneShot
    name: errors/needless/acquire
    seeds: 7
    signatures: Lock
    needs: no fault
    in: crash 1-4 + lost-release 1-4
    reason: "recorded by picklock devel; no reason given yet"
known: []
