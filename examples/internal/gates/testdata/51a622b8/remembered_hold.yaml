# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Job
    name: overlap/unlocked/refused
    seeds: 0
    signatures: job
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: python/Job
    name: overlap/unlocked/same-process
    seeds: 0
    signatures: job
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Job
    scenario: job-steps
    edition: 1
    checksum: crc32-a3289c7f
    steps:
      failing: [undisturbed]
      refused: [undisturbed]
      "refused: SET export behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works, thread-call, thread-overtakes, thread-works]
      starting: [undisturbed]
      successor: [undisturbed]
      waiter: [undisturbed]
      winner: [undisturbed]
      "winner: EVAL export after the work": [crash, error-reply, lost-reply, lost-request, next-call, partition, pause, pause-before, restart, rival-call, rival-works, thread-call, thread-overtakes]
      "winner: SET export before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works, thread-call, thread-overtakes, thread-works]
      "winner: SET exported after the work": [crash, error-reply, lease-lost, lost-reply, lost-request, next-call, partition, pause, pause-before, restart, rival-call, rival-works, thread-call, thread-overtakes]
      "winner: work": [crash, lease-ends, lease-lost, lease-lost+after-failure, lease-lost+after-loss, midnight, next-call, partition, partition+after-failure, partition+after-loss, pause, restart, rival-works, rival-works+after-failure, rival-works+after-loss, same-instant, server-restart]
