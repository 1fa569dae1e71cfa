# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: quiet-acks-one
description: Three producers slowly write to one partition, with acks=1.
duration: 30s
workload: { kind: event-log, clients: 3, operationsPerSecond: 2, consumers: 0, acks: 1 }
