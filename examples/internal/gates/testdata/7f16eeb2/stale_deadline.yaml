# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Lock
    name: overlap/overwritten/getset
    seeds: 3
    signatures: "Lock: GETSET after GET"
    needs: no fault
    in: contention 1-2 + long-queue 1-3
    reason: "recorded by picklock devel; no reason given yet"
known: []
