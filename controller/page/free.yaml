# yaml-language-server: $schema=../experiment/experiment.schema.json
# What the page plays with: a quiet bench, on which the user causes all faults.
name: free
description: Nothing fails by itself. Cut a cable.
duration: 30s
workload: { clients: 3, operationsPerSecond: 8 }
# Short logs: the page simulates hours, and keeps several copies of the bench.
raft: { snapshotAfterEntries: 1000, trailingEntries: 200 }
expect:
  - linearizable
  - exactly-once
