# yaml-language-server: $schema=../experiment.schema.json
# The clients speak the ZooKeeper protocol, each with the board beside it. A board answers reads from its own copy of the tree, so
# the clients send `sync` before each read. A follower that is cut off cannot answer `sync`, and its client waits instead of
# reading old data. With `--mutant syncs-without-asking`, the follower answers, and its client reads overwritten values.
name: zookeeper-follower-cut
question: Does a follower that is cut off give its client old data?
description: ZooKeeper clients read after sync; the client of a follower that is cut off waits, and reads nothing old.
duration: 22s
workload: { kind: zookeeper, besideBoards: true, operationsPerSecond: 100, keys: 1, mix: { read: 20, write: 1, add: 1 } }
faults:
  - { fault: cut, target: a follower, at: 3s, every: 4s, times: 4, for: 3s }
expect:
  - linearizable
  - exactly-once
  - available within 2s of fault
