# yaml-language-server: $schema=../experiment.schema.json
# The leader's disk stops writing, as SD cards sometimes do, while its network still works. It still sends heartbeats, so no
# follower starts an election, and the others still commit: their disks are fast, and four of five are a majority. Make the
# stall last 9 s, and the leader transfers its leadership to one of them. A disk that is only slow changes nothing.
name: disk-stall-leader
question: What if the leader can still send, but can no longer save?
description: The leader's disk stalls for some seconds; later it is only slow.
duration: 32s
faults:
  - { fault: disk-stall, target: leader, at: 5s, for: 5s }
  - { fault: disk-slow, target: leader, flush: 400ms, at: 17s, for: 6s }
expect:
  - linearizable
  - exactly-once
  - available within 3s of fault
  - available within 3s of heal
