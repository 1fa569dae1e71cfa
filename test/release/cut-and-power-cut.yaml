# yaml-language-server: $schema=../../controller/experiment/experiment.schema.json
# The release test of the card image. The run ends only when the board has booted again and has the same log as the others.
name: cut-and-power-cut
description: The leader loses its cable, and later the leader loses its power.
duration: 40s
faults:
  - { fault: cut, target: leader, at: 5s, for: 10s }
  - { fault: power-cut, target: leader, at: 28s, for: 10s }
expect:
  - linearizable
  - exactly-once
  - leader within 2s of fault
  - available within 3s of fault
