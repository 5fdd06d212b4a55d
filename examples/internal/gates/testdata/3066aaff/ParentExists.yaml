# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/ParentExists
    name: errors/needless/acquire
    seeds: 2
    signatures: Lock
    needs: no fault
    in: stampede 1-20
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/ParentExists
    name: stuck/leaked/foreign
    seeds: 18
    signatures: unattributed
    needs: no fault
    in: stampede 1-20
    reason: "recorded by picklock devel; no reason given yet"
known: []
