# yaml-language-server: $schema=../experiment.schema.json
# With a single broker, a crash leaves all boards running, but none of them can reach another. Nothing can be committed,
# and nothing may be lost. The broker returns without sessions and retained messages, so every client subscribes again.
# Run it once more with `--bench inbox-per-board`, where each board has its own broker, and `target: inbox-1`.
name: broker-loss
question: What happens when the one machine that passes on all messages crashes?
description: The only broker crashes and returns without its sessions and retained messages.
bench: five-boards
duration: 30s
faults:
  - { fault: broker-down, target: broker, at: 6s, every: 12s, times: 2, for: 4s }
expect:
  - linearizable
  - exactly-once
  - leader within 4s of heal
  - available within 5s of heal
