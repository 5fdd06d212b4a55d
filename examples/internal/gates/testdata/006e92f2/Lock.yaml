# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Lock
    name: overlap/deleted/release
    seeds: 55
    signatures: "Unlock: DEL"
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Lock
    scenario: steps
    edition: 1
    checksum: crc32-5e25c2f3
    steps:
      refused: [undisturbed]
      starting: [undisturbed]
      successor: [undisturbed]
      waiter: [undisturbed]
      "waiter: SET job before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "waiter: SET job behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works, stop]
      winner: [undisturbed]
      "winner: DEL job after the work": [crash, error-reply, lost-reply, lost-request, next-call, partition, pause, restart, rival-call, rival-works, stop]
      "winner: SET job before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works, stop]
      "winner: work": [crash, lease-lost, lease-lost+after-failure, lease-lost+after-loss, midnight, next-call, partition, partition+after-failure, partition+after-loss, restart, rival-works, rival-works+after-failure, rival-works+after-loss, same-instant, same-instant-try, server-restart]
