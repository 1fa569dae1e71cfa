# yaml-language-server: $schema=../experiment.schema.json
# A follower is away for so long that the others have removed the entries that it needs next: they keep only a snapshot and
# the last few entries. The leader detects that its log does not reach back far enough, and sends the snapshot in parts,
# then the entries after it.
name: long-partition-snapshot
question: How does a board catch up when the entries that it missed are gone?
description: A follower misses more entries than the log still contains.
duration: 36s
workload: { clients: 8, operationsPerSecond: 80 }
raft: { snapshotAfterEntries: 200, trailingEntries: 40 }
faults:
  - { fault: isolate, target: a follower, at: 4s, for: 15s }
  - { fault: cut, target: leader, at: 23s, for: 5s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 3s of heal
