# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/RefusalRenews
    name: stuck/leaked/permit
    seeds: 1
    signatures: "Lock: EVAL"
    needs: a fault
    in: crash 1-4
    reason: "recorded by picklock devel; no reason given yet"
known: []
