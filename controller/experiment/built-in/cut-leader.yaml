# yaml-language-server: $schema=../experiment.schema.json
# The leader loses its cable. The others notice only that its heartbeats are missing, and one of them asks for votes. The
# old leader gets no answers from a majority and steps down, so that no client can read outdated values from it. Look for
# the gap between the cut and the next answer: that is an election timeout and a vote.
name: cut-leader
question: Who takes over when the leader loses its cable?
description: The leader's cable is cut three times; each time the others elect a new one.
duration: 32s
faults:
  - { fault: cut, target: leader, at: 5s, every: 9s, times: 3, for: 5s }
expect:
  - linearizable
  - exactly-once
  - leader within 2s of fault
  - available within 3s of fault
  - available within 3s of heal
