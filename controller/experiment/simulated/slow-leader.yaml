# yaml-language-server: $schema=../experiment.schema.json
# pi-1 leads, its clock runs at half speed, and the trunk is cut: pi-1 is on the smaller side, where clients still reach it. The
# other side elects the next leader before pi-1 detects, by its slow clock, that no majority answers. For about a quarter of
# a second two boards believe that they lead. All answers of pi-1 in that time must still be correct.
name: slow-leader
question: Does it do harm if two boards both believe that they lead?
description: A leader with a slow clock is cut off, and does not notice for a while that another leads.
bench: two-switches
duration: 30s
workload: { readMode: lease, clients: 10, operationsPerSecond: 100, keys: 1, mix: { read: 3, write: 1 }, retryAfter: 50ms }
raft: { leaseReads: true, clockDriftPercentMax: 50 }
faults:
  - { fault: transfer-leadership, target: pi-1, at: 1s, every: 7s, times: 4 }
  - { fault: clock-drift, target: pi-1, driftPercent: -45, at: 2s, every: 7s, times: 4, for: 4s }
  - { fault: cut, target: trunk, at: 3s, every: 7s, times: 4, for: 2s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 3s of heal
