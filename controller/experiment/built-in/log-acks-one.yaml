# yaml-language-server: $schema=../experiment.schema.json
# Five clients produce to one partition, each beside a board. With `acks: 1` the leader acknowledges a record before any follower has
# it. When its cable is cut, it goes on acknowledging the records of its own client. What happens to them when it returns?
# Compare with log-acks-all. Then make the cut last longer.
name: log-acks-one
question: Is a record safe once its leader alone has confirmed it?
description: Producers wait only for the partition's leader; it is cut off, and what it acknowledges meanwhile is lost.
duration: 20s
workload: { kind: event-log, clients: 5, operationsPerSecond: 50, acks: 1 }
faults:
  - { fault: cut, target: partition-leader, at: 5s, for: 4s }
expect:
  - explained-loss
  - available within 3s of heal
