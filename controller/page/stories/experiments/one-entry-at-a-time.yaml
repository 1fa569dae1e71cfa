# yaml-language-server: $schema=../../../experiment/experiment.schema.json
name: one-entry-at-a-time
description: A leader sends a follower one entry at a time, and you are the only client.
duration: 8s
# The client gives up early. Otherwise it would repeat its write at the next leader.
workload: { timeout: 250ms }
raft: { entriesInFlightMax: 1 }
expect:
  - linearizable
