# yaml-language-server: $schema=../experiment.schema.json
# The cluster works without one follower: four of five boards are still a majority, and the leader does not wait for the
# fifth answer. Watch what happens after the heal. The follower must not disturb the others by an election of its own,
# which pre-vote prevents, and it catches up from the leader's log.
name: cut-follower
question: Do clients notice when a follower loses its cable?
description: A follower's cable is cut; no client should notice.
duration: 22s
faults:
  - { fault: cut, target: a follower, at: 4s, every: 8s, times: 2, for: 4s }
expect:
  - linearizable
  - exactly-once
  - available within 1s of fault
  - available within 1s of heal
