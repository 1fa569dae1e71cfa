description: Redis's master is cut off, and goes on acknowledging the writes of its own client.
program: [python3, sentinel.py]
network: true
nodes: 3
duration: 12s
workload: { kind: g-set, operationsPerSecond: 50 }
faults:
  - { fault: cut, target: leader, at: 2s, for: 7s }
