# yaml-language-server: $schema=../experiment.schema.json
# Each flush takes 100 ms, so at any time many entries are written but not yet flushed; then the power fails. Acknowledged entries
# must have been flushed on a majority of the disks. So writes are slow here, but none is lost. A board that acknowledged unflushed
# entries would be faster, but would lose them: "--mutant acknowledges-before-durable" shows that.
name: slow-cards
question: Are confirmed writes lost if the power fails while the disks lag behind?
description: All boards lose their power while many entries are not yet flushed.
duration: 23s
workload: { clients: 10, operationsPerSecond: 60, keys: 1, mix: { read: 1, append: 1 } }
faults:
  - { fault: disk-slow, target: all, flush: 100ms, at: 1s, for: 18s }
  - { fault: power-cut, target: all, at: 3s, every: 4s, times: 4, for: 500ms }
expect:
  - linearizable
  - exactly-once
  - available within 4s of heal
