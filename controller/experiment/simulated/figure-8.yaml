# yaml-language-server: $schema=../experiment.schema.json
# Figure 8 of the Raft paper (Figure 3.7 of the dissertation), played on two switches:
#   2.0 s  pi-1 leads and is cut off together with pi-2, so its new entries are on two boards of five.
#   2.8 s  Meanwhile pi-3, pi-4 and pi-5 have elected a leader of a later term. Its first entry is on pi-3 and pi-4, which now lose
#          their power; pi-5 has a slow disk and loses it.
#   3 s    pi-1 or pi-2 leads again and sends its old entries to pi-5, one at a time. Now they are on a majority: are they committed?
#   4.0 s  The trunk is cut again, and pi-3 and pi-4 return. Their last entry is of a later term, so one of them leads, and has pi-5
#          overwrite the old entries.
# Raft is safe because a leader commits by counting only entries of its own term. Without that rule a client sees appended text
# in one order, and later in another: run it with "--mutant commits-an-old-term-by-counting".
name: figure-8
question: Can an entry be overwritten although most boards have it?
description: Entries of an old term reach a majority, and are overwritten by a later leader.
bench: two-switches
duration: 20s
workload: { clients: 16, operationsPerSecond: 80, keys: 1, mix: { read: 1, append: 3 } }
raft: { entriesInFlightMax: 1 }
faults:
  - { fault: transfer-leadership, target: pi-1, at: 1s }
  - { fault: cut, target: trunk, at: 2s, for: 800ms }
  - { fault: disk-slow, target: pi-5, flush: 250ms, at: 2100ms, for: 700ms }
  - { fault: power-cut, target: [pi-3, pi-4], at: 2800ms, for: 1200ms }
  - { fault: power-cut, target: pi-5, at: 2800ms, for: 10ms }
  - { fault: disk-slow, target: pi-5, flush: 80ms, at: 2850ms, for: 1150ms }
  - { fault: cut, target: trunk, at: 4s, for: 2s }
  - { fault: transfer-leadership, target: pi-5, at: 7s }
  - { fault: transfer-leadership, target: pi-1, at: 8s }
expect:
  - linearizable
  - exactly-once
  - available within 4s of heal
