# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: python/Leader
    name: leader/two/not-owner
    seeds: 14
    signatures: "loop [after release]; loop [not held]"
    needs: a fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: python/Leader
    scenario: loop-steps
    edition: 1
    checksum: crc32-f9d33db6
    steps:
      follower: [undisturbed]
      "follower: CREATE /chief behind a holder": [crash, holder-expires, lease-lost, lease-lost+left-alone, lost-reply, lost-reply+left-alone, lost-request, partition, partition+left-alone, pause, pause+left-alone, pause-before, restart, rival-works, stop]
      leader: [undisturbed]
      "leader: CREATE /chief before the work": [crash, lease-lost, lease-lost+left-alone, lost-reply, lost-reply+left-alone, lost-request, partition, partition+left-alone, pause-before, restart, rival-works]
      "leader: CREATE /chief before the work, lost-reply, then CREATE /chief before the work": [crash, lease-lost, lost-reply, lost-request, partition, pause, pause-before, restart, rival-works, stop]
      "leader: CREATE /chief before the work, stop, then CLOSESESSION after the work": [crash, lost-request, partition, pause, pause-before, restart]
      "leader: duty": [crash, midnight, restart, rival-works, same-instant, server-restart]
      starting: [undisturbed]
      successor: [undisturbed]
      "successor: CREATE /chief before the work": [crash, lease-lost, lease-lost+left-alone, lost-reply, lost-reply+left-alone, lost-request, partition, partition+left-alone, pause, pause+left-alone, pause-before, restart, rival-works, stop]
