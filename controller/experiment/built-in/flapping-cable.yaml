# yaml-language-server: $schema=../experiment.schema.json
# A plug with a broken clip: the leader's cable opens and closes faster than an election takes. Each gap is long enough to
# miss heartbeats, but too short for an election, and delayed messages arrive from an earlier term. Terms distinguish old
# messages from new ones; without pre-vote, the term would increase with every gap.
name: flapping-cable
question: Can a loose plug keep the boards from settling on a leader?
description: The leader's cable opens and closes every few hundred milliseconds.
duration: 30s
faults:
  - { fault: flap, target: leader, at: 5s, for: 6s, period: 700ms }
  - { fault: flap, target: a follower, at: 15s, for: 6s, period: 1500ms }
expect:
  - linearizable
  - exactly-once
  - available within 3s of heal
