# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Lock
    name: overlap/deleted/release
    seeds: 6
    signatures: "Unlock: DEL after GET"
    needs: no fault
    in: heedless 1-6
    reason: "recorded by picklock devel; no reason given yet"
known: []
