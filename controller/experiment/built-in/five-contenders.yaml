# yaml-language-server: $schema=../experiment.schema.json
# Five clients take turns. Each waits only for the one before it in the queue, so one client wakes up when the lock is free,
# not four. Its token is greater than that of every earlier holder. Then the holder dies with its machine, and cannot release the
# lock: the next client gets it when the session of the dead one has expired.
name: five-contenders
question: Who gets a lock next when its holder dies?
description: Five clients take turns with a lock; one of them is lost with its board.
duration: 28s
workload: { kind: lock, clients: 5, hold: 1500ms }
faults:
  - { fault: power-cut, target: holder, at: 9s, for: 8s }
expect:
  - linearizable
  - one-holder
  - no-late-writes
  - available within 8s of fault
