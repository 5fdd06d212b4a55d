# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Lock
    name: stuck/leaked/no-ttl
    seeds: 3
    signatures: "Lock: SET"
    needs: no fault
    in: contention 1-2 + uncontended 1
    reason: "recorded by picklock devel; no reason given yet"
known: []
