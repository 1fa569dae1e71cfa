# yaml-language-server: $schema=../experiment.schema.json
# Lease reads need no majority: the leader answers alone as long as, by its own clock, no other board can have been
# elected. That holds only if clocks run alike. Here the boards allow for a drift of 5 %. pi-1 is slow by 4 %, leads, and is
# left on the smaller side of the trunk, where clients still reach it. Set the drift to -40, and a client may read values
# from it that the other side has overwritten since.
name: clock-drift-lease
question: May a leader answer reads alone, trusting a clock that is a little slow?
description: A leader with a slow clock answers reads alone while it is cut off with a minority.
bench: two-switches
duration: 32s
workload: { readMode: lease, operationsPerSecond: 40 }
raft: { leaseReads: true, clockDriftPercentMax: 5 }
faults:
  - { fault: transfer-leadership, target: pi-1, at: 3s, every: 9s, times: 3 }
  - { fault: clock-drift, target: pi-1, driftPercent: -4, at: 4s, every: 9s, times: 3, for: 6s }
  - { fault: cut, target: trunk, at: 6s, every: 9s, times: 3, for: 3s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of heal
