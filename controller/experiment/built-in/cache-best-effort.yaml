# yaml-language-server: $schema=../experiment.schema.json
# Five clients increment one counter, each through the board beside it. The cache's leader answers first and logs later. When its
# cable is cut, it goes on answering its own client until `lagMax` changes wait for the log. The next leader has none of them.
# Compare with cache-majority. Then try `lagMax: none`, which is Redis with Sentinel, and `waitEvery: 10` in the workload.
name: cache-best-effort
question: What does a cache lose if it answers first and copies later?
description: The cache answers before the other boards have a change; its leader is cut off, and acknowledged increments are lost.
duration: 20s
workload: { kind: cache, clients: 5, operationsPerSecond: 250 }
protocols:
  redis: { mode: best-effort, lagMax: 100 }
faults:
  - { fault: cut, target: cache-leader, at: 4s, for: 4s }
expect:
  - bounded-loss
  - available within 3s of heal
