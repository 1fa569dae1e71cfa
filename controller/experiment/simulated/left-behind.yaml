# yaml-language-server: $schema=../experiment.schema.json
# pi-4 and pi-5 are cut off and miss two seconds of writes. When they return, pi-2 and pi-3 lose their power, and pi-1 restarts. So
# only one of the three remaining boards has the acknowledged writes: pi-1, whose disk is also slow. It must become the next leader.
# Only the comparison of logs in an election ensures that, since pi-4 and pi-5 may ask for votes first and support each other. Run it
# with "--mutant votes-without-looking-at-the-log" to see them win.
name: left-behind
question: Can a board that missed many writes become the leader?
description: Two boards that missed many entries return just when two others are lost.
duration: 20s
workload: { clients: 10, operationsPerSecond: 60, keys: 1, mix: { read: 1, append: 1 } }
faults:
  - { fault: transfer-leadership, target: pi-1, at: 1s }
  - { fault: disk-slow, target: pi-1, flush: 150ms, at: 2s, for: 3s }
  - { fault: cut, target: [pi-4, pi-5], at: 3s, for: 2s }
  - { fault: power-cut, target: [pi-2, pi-3], at: 5s, for: 3s }
  - { fault: power-cut, target: pi-1, at: 5s, for: 20ms }
expect:
  - linearizable
  - exactly-once
  - available within 4s of heal
