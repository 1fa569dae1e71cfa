# yaml-language-server: $schema=../experiment.schema.json
# pi-1 leads and is cut off together with pi-2. Before it notices, an operator asks it to remove boards of the other side: first one after
# the other, later three at once. With fewer members, two boards could be a majority, and both sides would decide. Raft allows one
# change at a time, and a change of several boards needs the consent of the former members too; so pi-1 cannot complete any of them.
name: members-during-split
question: Can a leader regain a majority by removing the boards that it cannot reach?
description: A leader that is cut off is asked to remove the boards that it cannot reach.
bench: two-switches
duration: 20s
workload: { clients: 10, operationsPerSecond: 60, keys: 1, mix: { read: 1, append: 1 } }
faults:
  - { fault: transfer-leadership, target: pi-1, at: 1s }
  - { fault: cut, target: trunk, at: 2s, for: 3s }
  - { fault: remove-member, target: pi-5, at: 2050ms }
  - { fault: remove-member, target: pi-4, at: 2060ms }
  - { fault: add-member, target: all, at: 7s }
  - { fault: transfer-leadership, target: pi-1, at: 10s }
  - { fault: cut, target: trunk, at: 11s, for: 3s }
  - { fault: remove-member, target: [pi-3, pi-4, pi-5], at: 11050ms }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
