# yaml-language-server: $schema=../experiment.schema.json
# Three consumers share three partitions, and commit every 3 s. One is cut off, and when its session ends, the group rebalances.
# A second one is cut off by then, so the rebalance waits for it, and no partition is consumed. Then the next owner begins at the
# last commit. How many records arrive twice?
# Then try `commitEvery: 100ms`. No interval makes it exactly once.
name: log-consumer-cut
question: Why do some records arrive twice when a reader is cut off?
description: A consumer is cut off while its group rebalances; no record is lost, but the group receives some twice.
bench: five-boards
duration: 20s
workload: { kind: event-log, clients: 5, operationsPerSecond: 50, partitions: 3, consumers: 3, commitEvery: 3s }
faults:
  - { fault: cut, target: pi-3, at: 5s, for: 4s }
  - { fault: cut, target: consumer, at: 6400ms, for: 5s }
expect:
  - explained-loss
  - no-loss
  - stored-once
