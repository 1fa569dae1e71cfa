title: The real thing
minutes: 25
reading: "Redis's documentation, High availability with Redis Sentinel, section Consistency under partitions"
file: master-cut.yaml
adapters:
  - ../../../device/program/adapters/adapter.py
  - ../../../device/program/adapters/sentinel.py
  - ../../../device/program/adapters/zookeeper.py

question:
  text: |
    A cache has a master and two replicas. The master acknowledges a write at once, and copies it to the replicas afterwards. Its cable is
    cut for half a second, and meanwhile it goes on acknowledging the writes of a client on its own board.

    Are these writes lost?
  choices:
    a: yes, since no replica has received them
    b: no, the master still leads when its cable is back
    c: no, since the master stops acknowledging at the cut
  run: { program: wrong/heals-too-soon.yaml, check: our-cache }
  answer: |
    No. The others wait for a second before they replace a silent master. This one is back earlier, and then copies what it has acknowledged
    meanwhile. A cut alone loses nothing. What else has to happen?

checks:
  - check: our-cache
    name: our cache
    promise: with these faults, our cache loses writes that it has acknowledged
    hints:
      - Look at the row "cache". Does the same board lead before and after the cut?
      - The master's writes are lost when it must follow another master, which lacks them. How long must its cable be cut for that?
  - check: real-redis
    name: real Redis
    promise: with the same file, a real Redis with Sentinel loses them too
    hints:
      - Only a run of the file as it is now counts. The command must run in the folder in which you started the lab.
      - Sentinels need longer than our cache, since they first agree that the master is down, and then elect one of them to replace it.
  - check: real-zookeeper
    name: real ZooKeeper
    promise: a real ZooKeeper has run with reads through its log, and with local reads
    hints:
      - Both commands are in README.md. They must run in the folder in which you started the lab.
      - A stale read needs a write to the same key on the other side of the cut. If a run shows none, repeat it.

end: |
  The imitation and the original lose the same writes: those that a master acknowledged alone, after the others had begun to replace it.
  Its disk did not help, since it must discard its own data to follow the new master. Redis's setting min-replicas-to-write limits that
  loss, as our lagMax does. Add it in sentinel.py, and count again.

  ZooKeeper loses no write, but its usual reads are local, and may be old. Neither result is a bug: both systems document it. To test a
  server of your own, start from the adapters in the guide "Real servers".
