# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Job
    name: stuck/open/polling
    seeds: 22
    signatures: job
    needs: a fault
    in: job-steps 1-233
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Job
    scenario: job-steps
    edition: 1
    checksum: crc32-960dd541
    steps:
      failing: [undisturbed]
      refused: [undisturbed]
      "refused: LRANGE line before the work": [crash, error-reply, lost-reply, lost-request, partition, restart, rival-call, rival-works]
      "refused: LRANGE line behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, restart, rival-call, rival-works]
      "refused: LREM line before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "refused: RPUSH line behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works]
      "refused: SET alive:{id} before the work": [crash, error-reply, lost-reply, lost-request, partition, restart, rival-call, rival-works]
      "refused: SET alive:{id} behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "refused: SET alive:{id} behind a holder, holder-releases, then RPUSH line before the work": [crash, error-reply, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works]
      "refused: SET door before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, restart, rival-call, rival-works]
      "refused: SET door behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-request, partition, restart, rival-call, rival-works]
      starting: [undisturbed]
      successor: [undisturbed]
      waiter: [undisturbed]
      winner: [undisturbed]
      "winner: EVAL door after the work": [crash, error-reply, lost-reply, lost-request, next-call, partition, pause, pause-before, restart, rival-call, rival-works]
      "winner: LRANGE line before the work": [crash, error-reply, lost-reply, lost-request, partition, restart, rival-call, rival-works]
      "winner: LREM line before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "winner: LREM line before the work, error-reply, then EVAL door before the work": [crash, error-reply, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "winner: LREM line before the work, lost-reply, then LREM line before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "winner: RPUSH line before the work": [crash, error-reply, lost-reply, lost-request, partition, pause-before, restart, rival-call, rival-works]
      "winner: SET alive:{id} before the work": [crash, error-reply, lost-reply, lost-request, partition, pause, pause-before, restart, rival-call, rival-works]
      "winner: SET door before the work": [crash, error-reply, lease-lost, lost-reply, lost-request, partition, pause, restart, rival-call, rival-works]
      "winner: SET door before the work, lost-reply, then SET alive:{id} before the work": [crash, error-reply, lease-lost, lost-reply, partition, restart, rival-call, rival-works]
      "winner: SET door before the work, lost-reply, then SET door before the work": [crash, error-reply, lost-reply, partition, restart, rival-call, rival-works]
      "winner: work": [crash, lease-ends, lease-lost, lease-lost+after-failure, lease-lost+after-loss, midnight, next-call, partition, partition+after-failure, partition+after-loss, pause, restart, rival-works, rival-works+after-failure, rival-works+after-loss, same-instant, server-restart]
