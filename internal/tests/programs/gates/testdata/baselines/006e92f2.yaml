# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Timestamp
    name: overlap/deleted/release
    seeds: 44
    signatures: "Unlock: DEL"
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/Timestamp
    name: overlap/expired/clock
    seeds: 18
    signatures: Lock
    needs: a severe fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/Timestamp
    name: overlap/expired/old-timestamp
    seeds: 2
    signatures: "Lock: GETSET"
    needs: a fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/Timestamp
    name: overlap/overwritten/acquire
    seeds: 10
    signatures: "Lock: GETSET after GET"
    needs: a severe fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/Timestamp
    name: overlap/overwritten/getset
    seeds: 12
    signatures: "Lock: GETSET after GET"
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Timestamp
    scenario: steps
    edition: 1
    checksum: crc32-9e41d6e4
    steps:
      refused: [undisturbed]
      starting: [undisturbed]
      successor: [undisturbed]
      "successor: GET job before the work": [crash, error-reply, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "successor: GETSET job before the work": [crash, error-reply, lost-reply, lost-request, partition, restart, rival-call, rival-works, stop]
      "successor: SETNX job before the work": [crash, error-reply, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works, stop]
      waiter: [undisturbed]
      "waiter: GET job behind a holder": [crash, error-reply, holder-changes, holder-releases, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "waiter: SETNX job before the work": [crash, error-reply, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "waiter: SETNX job behind a holder": [crash, error-reply, holder-changes, holder-releases, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works, stop]
      winner: [undisturbed]
      "winner: DEL job after the work": [crash, error-reply, lost-reply, lost-request, next-call, partition, pause, restart, rival-call, rival-works, stop]
      "winner: SETNX job before the work": [crash, error-reply, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "winner: work": [crash, midnight, next-call, partition, partition+after-failure, restart, rival-works, rival-works+after-failure, same-instant, same-instant-try, server-restart]
