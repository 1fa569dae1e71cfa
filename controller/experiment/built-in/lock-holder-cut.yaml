# yaml-language-server: $schema=../experiment.schema.json
# Each client runs beside a board and shares its cable. The holder of the lock is cut off, and cannot know whether it still has
# the lock. So it stops by itself after two thirds of its session, while the cluster waits for the whole session before it
# gives the lock to the next client. At no time do two clients rely on it.
name: lock-holder-cut
question: Can a client that is cut off know whether it still has its lock?
description: The client with the lock is cut off; it stops before the next one gets the lock.
duration: 34s
workload: { kind: lock, clients: 3, hold: 3s }
faults:
  - { fault: cut, target: holder, at: 6s, every: 13s, times: 2, for: 7s }
expect:
  - linearizable
  - one-holder
  - no-late-writes
  - available within 8s of fault
