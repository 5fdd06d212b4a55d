# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Job
    name: overlap/unknown/overlap
    seeds: 12
    signatures: unattributed
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Job
    scenario: job-steps
    edition: 1
    checksum: crc32-d306a852
    steps:
      checkout/failing: [undisturbed]
      checkout/later: [undisturbed]
      "checkout/refused: SET c-{id} behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, rival-call, rival-works]
      "checkout/refused: SET c-{id} behind a holder, holder-releases, then SET c-{id}.guard before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "checkout/refused: SET c-{id}.guard behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, rival-call, rival-works]
      "checkout/refused: store-get cart behind a holder": [crash, rival-call, rival-works]
      checkout/renewer: [undisturbed]
      "checkout/renewer: work": [crash, lease-lost, lease-lost+after-failure, lease-lost+after-loss, midnight, next-call, partition, partition+after-failure, partition+after-loss, pause, restart, rival-works, rival-works+after-failure, rival-works+after-loss, server-restart]
      checkout/successor: [undisturbed]
      checkout/waiter: [undisturbed]
      checkout/winner: [undisturbed]
      "checkout/winner: EVAL c-{id}.guard after the work": [crash, error-reply, lost-reply, lost-request, next-call, partition, pause, pause-before, restart, rival-call, rival-works]
      "checkout/winner: SET c-{id} before the work": [crash, error-reply, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "checkout/winner: SET c-{id}.guard before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "checkout/winner: store-get cart before the work": [crash, pause, pause-before, restart, rival-call, rival-works]
      "checkout/winner: store-swap cart before the work": [crash, pause, pause-before, restart, rival-call, rival-works]
      "checkout/winner: work": [crash, lease-lost, midnight, next-call, partition, pause, restart, rival-works, same-instant, server-restart]
