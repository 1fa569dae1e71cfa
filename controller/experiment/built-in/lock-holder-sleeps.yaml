# yaml-language-server: $schema=../experiment.schema.json
# The holder's process is paused in the middle of its work, as by a suspended machine or a long garbage collection. Its session
# expires, others get the lock and work. When it continues, its next line is a write. The write names the lock under which it
# is made, so the boards refuse it. Without tokens ("tokens: false"), it overwrites all that the others have done.
name: lock-holder-sleeps
question: What stops a client that wakes up and believes that it still has the lock?
description: The client with the lock is paused, loses the lock, and continues with a write.
duration: 34s
workload: { kind: lock, clients: 3, hold: 3s, tokens: true }
faults:
  - { fault: pause, target: holder, at: 6s, every: 13s, times: 2, for: 7s }
expect:
  - linearizable
  - one-holder
  - no-late-writes
  - available within 8s of fault
