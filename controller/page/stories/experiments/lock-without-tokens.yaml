# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: lock-without-tokens
description: Two clients take turns with a lock, and write without fencing tokens.
duration: 30s
workload: { kind: lock, clients: 2, operationsPerSecond: 1, hold: 3s, tokens: false }
