# yaml-language-server: $schema=../experiment.schema.json
# Five clients increment one counter, each through the board beside it. The cache's leader answers only when a majority has the
# change, so every answer takes longer. When its cable is cut, its own client waits, and repeats its increment with the next
# leader, where it counts once. Compare with cache-best-effort.
name: cache-majority
question: What does it cost a cache to copy first and answer later?
description: The cache answers when a majority has a change; its leader is cut off, and nothing is lost.
duration: 20s
workload: { kind: cache, clients: 5, operationsPerSecond: 250 }
protocols:
  redis: { mode: majority }
faults:
  - { fault: cut, target: cache-leader, at: 4s, for: 4s }
expect:
  - linearizable
  - exactly-once
  - bounded-loss
  - available within 3s of heal
