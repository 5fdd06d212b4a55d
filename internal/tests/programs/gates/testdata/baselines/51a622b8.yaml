# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: node/leader
    name: leader/none/silent
    seeds: 9
    signatures: loop
    needs: a fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: node/leader
    scenario: loop-steps
    edition: 1
    checksum: crc32-8c094abb
    steps:
      follower: [undisturbed]
      "follower: SET head behind a holder": [crash, error-reply, holder-changes, holder-expires, holder-releases, lost-reply, lost-reply+left-alone, lost-request, partition, pause, pause+left-alone, pause-before, restart, rival-works, stop]
      "follower: SET head behind a holder, holder-releases, then SET head before the work": [crash, error-reply, lost-reply, lost-request, partition, pause, pause-before, restart, rival-works, stop]
      leader: [undisturbed]
      "leader: EVAL head during the work": [crash, error-reply, lease-lost, lost-reply, lost-reply+left-alone, lost-request, partition, pause, pause-before, restart, rival-works, server-restart, stop]
      "leader: SET head before the work": [crash, error-reply, lease-lost, lost-reply, lost-reply+left-alone, lost-request, partition, pause, pause-before, restart, rival-works, stop]
      "leader: duty": [crash, lease-lost, midnight, partition, partition+after-loss, pause, restart, rival-works, rival-works+after-loss, same-instant, server-restart, stop]
      starting: [undisturbed]
      successor: [undisturbed]
      "successor: SET head before the work": [crash, error-reply, lease-lost, lost-reply, lost-reply+left-alone, lost-request, partition, pause, pause-before, restart, rival-works, stop]
