# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/DeadConnection
    name: stuck/asleep/no-retry
    seeds: 8
    signatures: Lock
    needs: a fault
    in: lost-acquire 1-4 + server-away 1-4
    reason: "recorded by picklock devel; no reason given yet"
known: []
