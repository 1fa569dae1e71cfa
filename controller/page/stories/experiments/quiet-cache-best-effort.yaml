# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: quiet-cache-best-effort
description: Three clients slowly increment a counter in the cache, whose mode is best-effort.
duration: 30s
workload: { kind: cache, clients: 3, operationsPerSecond: 3, mix: { add: 1 } }
protocols:
  redis: { mode: best-effort }
