# yaml-language-server: $schema=../experiment.schema.json
# Two boards leave the cluster, so three are left: pi-1, pi-2 and pi-5. Then pi-5 misses so much that it gets a snapshot. From now on it
# knows the past only from this snapshot: the data, the sessions of clients, and which boards are members. When the trunk is cut, pi-5
# is alone with the two boards that have left. If it still took them for members, they would be a majority with it.
name: smaller-cluster
question: Can boards that have left still help to form a majority?
description: Two boards leave, and a third returns with a snapshot and meets them again.
bench: two-switches
duration: 20s
workload: { clients: 10, operationsPerSecond: 100, keys: 1, mix: { read: 1, append: 1 } }
raft: { snapshotAfterEntries: 40, trailingEntries: 5 }
faults:
  - { fault: remove-member, target: [pi-3, pi-4], at: 1s }
  - { fault: transfer-leadership, target: pi-1, at: 2s }
  - { fault: cut, target: pi-5, at: 3s, for: 2500ms }
  - { fault: cut, target: trunk, at: 7s, for: 3s }
  - { fault: transfer-leadership, target: pi-5, at: 12s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of heal
