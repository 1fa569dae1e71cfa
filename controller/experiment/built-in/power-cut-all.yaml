# yaml-language-server: $schema=../experiment.schema.json
# All boards lose their power together. Whatever was acknowledged to a client must be flushed on a majority of the disks.
# Unflushed data are lost, and the last record may be incomplete. After the restart, the boards know only what is on
# their disks, including their vote in the current term.
name: power-cut-all
question: What survives when all boards lose their power at once?
description: All boards lose their power together, twice.
duration: 30s
faults:
  - { fault: power-cut, target: all, at: 6s, every: 11s, times: 2, for: 3s }
expect:
  - linearizable
  - exactly-once
  - leader within 4s of heal
  - available within 5s of heal
