# yaml-language-server: $schema=../experiment.schema.json
# A disk fails, and the board returns with an empty one. Under its old identity it could vote a second time in the same term,
# or help to lose entries that it had acknowledged. So it returns under a new identity, first receives the log, and votes
# only once the others have added it. Until then, the old identity still counts for majorities.
name: replace-board
question: How does a board rejoin after it has forgotten everything?
description: A follower, and later the leader, returns with an empty disk.
duration: 40s
faults:
  - { fault: replace, target: a follower, at: 5s, for: 4s }
  - { fault: replace, target: leader, at: 22s, for: 4s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 4s of heal
