# Known and accepted violations. picklock run --baseline fails if one of them no longer
# occurs, or if there is a violation that is not listed.
defects:
  - implementation: node/jobBroken
    name: overlap/unlocked/no-request
    seeds: 40
    signatures: job
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: node/jobBroken
    name: overlap/unlocked/refused
    seeds: 43
    signatures: "view()"
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
  - implementation: node/jobBroken
    name: overlap/unlocked/same-process
    seeds: 8
    signatures: "job; view()"
    needs: no fault
    reason: "recorded by picklock devel; no reason given yet"
known: []
# Written by picklock; do not edit. The test fails if one of these cases no longer passes.
passing:
  - implementation: node/jobBroken
    scenario: job-steps
    edition: 1
    checksum: crc32-07af33d8
    steps:
      "view/failing: EVAL busy:home after the work": [crash, rival-call as view shop, rival-works as view shop, thread-call as view shop]
      "view/later: GET page:home before the work": [crash, lost-request]
      "view/later: SET busy:home before the work": [lost-request]
      "view/winner: EVAL busy:home after the work": [crash]
      "view/winner: GET page:home before the work": [crash, lost-request]
