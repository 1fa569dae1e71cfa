# yaml-language-server: $schema=../experiment.schema.json
# Three clients add items to a queue and take the first one. Each loses its cable once, usually while it waits for an answer, since
# the disks are slow. Has it taken the item? It repeats its request under the same number, and the boards answer as the first time,
# so every item is taken once. Boards that forget their answers lose items, or add them twice: "--mutant applies-a-retry-twice".
name: queue-consumer-cut
question: Does a client that repeats its request take two items from a queue?
description: Clients that take items from a queue are cut off; no item is lost or taken twice.
duration: 21s
workload: { kind: queue, clients: 3 }
faults:
  - { fault: disk-slow, target: all, flush: 100ms, at: 1s, for: 17s }
  - { fault: cut, target: the next board, at: 2s, every: 6s, times: 3, for: 3s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 3s of heal
