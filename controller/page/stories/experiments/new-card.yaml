# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: new-card
description: Boards take snapshots early, pi-3 returns with an empty card, and you are the only client.
duration: 10s
raft: { snapshotAfterEntries: 4, trailingEntries: 1 }
faults:
  - { fault: replace, target: pi-3, at: 2s, for: 1s }
expect:
  - linearizable
