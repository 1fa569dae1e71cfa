# yaml-language-server: $schema=../experiment.schema.json
# The leader is cut off and, during the election that follows, a second board crashes. Three of five are left, so all of
# them must agree, and votes for the crashed board are lost. A split vote costs one more timeout, which is random, so that
# it is unlikely to happen twice.
name: double-fault-election
question: Can three boards carry on when the other two fail within a moment?
description: A follower crashes while the others elect a leader.
duration: 32s
faults:
  - { fault: cut, target: leader, at: 5s, every: 13s, times: 2, for: 7s }
  - { fault: crash, target: a follower, at: 5400ms, every: 13s, times: 2, for: 5s }
expect:
  - linearizable
  - exactly-once
  - leader within 4s of fault
  - available within 5s of fault
  - available within 3s of heal
