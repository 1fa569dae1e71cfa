# yaml-language-server: $schema=../experiment.schema.json
# The same cut as in log-acks-one, but the leader acknowledges a record only when all in-sync replicas have it. Cut off, it cannot
# ask the controller for a smaller ISR, so it acknowledges nothing. What does its client pay for that?
# Then try `idempotent: false`: a retry may store a record twice.
name: log-acks-all
question: Is a record safe once every up-to-date copy has confirmed it?
description: Producers wait for all in-sync replicas; the partition's leader is cut off, and no acknowledged record is lost.
duration: 20s
workload: { kind: event-log, clients: 5, operationsPerSecond: 50, acks: all }
faults:
  - { fault: cut, target: partition-leader, at: 5s, for: 4s }
expect:
  - explained-loss
  - no-loss
  - stored-once
  - available within 3s of heal
