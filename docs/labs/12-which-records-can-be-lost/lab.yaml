title: Which records can be lost?
minutes: 20
reading: "Kafka's documentation, Design, section Replication"
file: losses.ts
earlierStarts: [3127610000]

question:
  text: |
    A partition of an event log has replicas on n1, n2 and n3, and n1 leads. The topic has min.insync.replicas=2. A producer uses acks=1:
    it counts a record as written when the leader has acknowledged it.

    Cables can be cut, and one node can be destroyed. Can such a record be lost?
  choices:
    a: no, since min.insync.replicas=2 makes the leader wait for a second copy
    b: no, since the leader has it on its disk
    c: yes
  run: { program: wrong/trusts-the-minimum.ts, check: acks-1 }
  answer: |
    Yes. min.insync.replicas has no effect on a producer with acks=1: the leader acknowledges a record that only it has. That is one cell
    of nine. Predict the others in your file, and find the faults that prove you right.

checks:
  - check: acks-0
    name: acks=0
    promise: in the row acks=0, each fault loses a record, and each "safe" is true
    hints:
      - Look at the logs at the end. Which nodes have the record, and when did they get it?
      - A record can be lost as long as only one node has it. How can the leader get a record that it cannot pass on?
      - Cut the leader off first, and send then. Give the others time to elect a leader that lacks the record.
    mistakes:
      copied:
        when: 'n2 copies "\w+"\.\n(.*\n)*n1''s cable is cut'
        hint: |
          The followers copy a record within milliseconds, so they had it before the cut. Does the order of your steps matter?
      still-leads:
        when: 'n1''s cable is cut\.\n.* to n1,.*\n.*cables are healed'
        hint: |
          For a moment only n1 had the record. But the cable was healed before the others noticed the cut, so n1 still leads, and they copy
          its log. What if another node led by then?
      new-leader:
        when: 'sends "\w+" to n2'
        hint: |
          The producer follows the leader, so this record went to n2, which could pass it on. When does n1 still lead, although it is cut off?
      other-columns:
        when: is not safe
        hint: |
          With acks=0 the producer waits for nothing. Can a setting of the topic change that? A function may stand in several cells.
  - check: acks-1
    name: acks=1
    promise: in the row acks=1, each fault loses a record, and each "safe" is true
    hints:
      - How many nodes have a record at the moment at which the leader acknowledges it?
      - The leader acknowledges without asking any other node. Try the fault of the row above.
    mistakes:
      minimum:
        when: is not safe
        code: 'acks=1": \{\s*minIsr1: \w'
        hint: |
          Read again what min.insync.replicas does. For which value of acks does it cause an error?
  - check: acks-all
    name: acks=all
    promise: in the row acks=all, each fault loses a record, and each "safe" is true
    hints:
      - The leader waits for all replicas that are in sync. How few can that be in this column?
      - A follower that is cut off is no longer in sync after a while. Then the leader does not wait for it.
      - If the leader alone is in sync, one disk has the record. If the column demands two, one of them outlasts any fault of this lab.
    mistakes:
      all-is-safe:
        when: is not safe
        hint: |
          "All" does not mean all three replicas. It means all that are in sync at that moment. Can you change which ones are?
      refused:
        when: too few replicas are in sync
        hint: |
          The producer got an error, so it knows that the record may be missing. That is no loss. In this column, how many disks have a
          record when the leader acknowledges it, and how many can you destroy?
      no-answer:
        when: counts no record as written
        hint: |
          The leader never acknowledged the record: it was waiting for its followers. It stops waiting for one only when a majority of the
          five nodes has agreed that this one is out of sync. That takes time, and the leader's own cable.
  - check: only-cables
    name: only cables
    promise: no fault destroys a node where cables are enough
    hints:
      - When a replica returns and finds another leader, what does it do with the records that this leader lacks?
      - Cut the leader off, let it accept a record, and wait until another node leads.
    mistakes:
      destroys:
        when: is destroyed
        hint: |
          Your fault works, but it makes these settings look better than they are. A record can also vanish from a disk that works. Which
          node's log counts after an election?

end: |
  Only acks=all together with min.insync.replicas of at least 2 survives the loss of a node. The price is availability: with 3, a single
  cut follower stops all writes. So the usual choice, and Adrift's default, is three replicas and a minimum of 2.

  Adrift's replicas confirm a record when it is on their disk. Kafka's do so from memory by default, so a power cut of all nodes can lose
  records even in the safe cells. `npx --no-install adrift run --list` has experiments with the event log, and `npx --no-install adrift open latest` shows their replicas.
