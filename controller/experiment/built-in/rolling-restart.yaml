# yaml-language-server: $schema=../experiment.schema.json
# The boards restart one after the other, as for an update, including the leader. A majority is always available, so clients
# wait for at most one election. Each board keeps its identity, because its disk still has its log and its vote.
# Compare this with replace-board, where the disk is lost.
name: rolling-restart
question: Can every board be restarted while clients keep working?
description: Every board is restarted once, one after the other.
duration: 32s
faults:
  - { fault: crash, target: the next board, at: 4s, every: 5s, times: 5, for: 2s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 3s of heal
