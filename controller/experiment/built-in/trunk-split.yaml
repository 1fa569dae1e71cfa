# yaml-language-server: $schema=../experiment.schema.json
# The cable between two switches is cut, and each side can still communicate internally. Only the side with three boards has a
# majority. A leader on the other side may believe for a while that it leads, but it cannot commit anything. Clients reach
# both sides all the time, so a system that is not really consistent would fail here.
name: trunk-split
question: Which side carries on when two boards are split from three?
description: Two boards on one side, three on the other, clients on both.
bench: two-switches
duration: 30s
faults:
  - { fault: cut, target: trunk, at: 5s, every: 12s, times: 2, for: 6s }
expect:
  - linearizable
  - exactly-once
  - leader within 3s of fault
  - available within 3s of fault
  - available within 3s of heal
