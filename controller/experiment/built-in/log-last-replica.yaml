# yaml-language-server: $schema=../experiment.schema.json
# `acks: all` and a minimum ISR of 2, but replicas acknowledge from memory, as Kafka's do by default. Both followers are cut off, so
# the leader is the last in-sync replica. It loses power, and with it the end of its log. Only it may lead again, so the followers
# truncate records that they still had. Which setting saves them: `eligibleLeaders: true`, or `flushFirst: true`?
# On a local bench, and on netns without root, a power cut only kills the process, and the machine's memory keeps the records.
name: log-last-replica
question: Can confirmed records vanish when one board loses its power?
description: The last in-sync replica loses power before a flush, and records that acks=all has acknowledged are lost.
bench: five-boards
duration: 20s
workload: { kind: event-log, clients: 5, operationsPerSecond: 50, flushFirst: false, eligibleLeaders: false }
faults:
  - { fault: cut, target: partition-follower, at: 4s, for: 9s }
  - { fault: cut, target: partition-follower, at: 7s, for: 6s }
  - { fault: power-cut, target: partition-leader, at: 10s, for: 1s }
expect:
  - explained-loss
