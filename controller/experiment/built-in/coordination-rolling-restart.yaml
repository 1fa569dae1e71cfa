# yaml-language-server: $schema=../experiment.schema.json
# The boards restart one after the other, while one of five clients leads. Its session is in the log, and each new leader of the
# cluster waits for a whole session before it lets any expire. So the same client leads from the beginning to the end. Restart
# the client's machine instead ("fault: power-cut, target: holder"), and another client leads after three seconds.
name: coordination-rolling-restart
question: Does an elected client stay in office while every board restarts?
description: Every board is restarted once, and the elected client never loses its office.
duration: 32s
workload: { kind: election, clients: 5 }
faults:
  - { fault: crash, target: the next board, at: 4s, every: 5s, times: 5, for: 2s }
expect:
  - linearizable
  - one-holder
  - no-late-writes
  - available within 3s of fault
  - available within 3s of heal
