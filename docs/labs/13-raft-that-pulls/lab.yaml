title: Raft that pulls
minutes: 30
reading: "Kafka's KIP-595, A Raft Protocol for the Metadata Quorum; Ongaro, Consensus: Bridging Theory and Practice (2014), section 3.6.2"
file: commit.ts
earlierStarts: [3482758638]

question:
  text: |
    n1 leads a Raft in which followers fetch entries, and n2 follows it. A client writes to n1. The entry must get to n2, n1 must learn
    that n2 has it, and n2 must learn that it is committed.

    Which side begins each of these three exchanges?
  choices:
    a: n1 sends the entry, n2 acknowledges it, and n1 sends the commit index
    b: n1 tells n2 that there is an entry, then n2 fetches it and acknowledges it
    c: n2 begins all three, and n1 only answers
  run: { program: wrong/counts-its-unflushed-log.ts, check: fetches-count }
  answer: |
    n2 begins all three. It asks before there is an entry, and n1 parks the fetch until it has news. The next fetch is also the
    acknowledgement, and its answer brings the commit index. n1 begins only once: it announces that it leads. So all that n1 knows of
    n2's log comes from fetches. The leader that you see here counts wrongly.

checks:
  - check: fetches-count
    name: on a majority
    promise: the leader commits an entry when a majority has it on disk, and no earlier
    hints:
      - Read the last fetch before the commit. Which entries does its sender have, and which does it only want?
      - "A follower that fetches from entry 4 has three entries. But are they the leader's? It may have them from an earlier leader."
      - "If two logs have the same term at one place, they are equal up to there. So compare `termBefore` with the leader's entry before `from`. And count only copies that a power cut would leave."
    mistakes:
      not-yet:
        when: 'n2  no entries[^]*has committed'
        hint: |
          n2 has only asked for this entry, and its log is still empty. If a follower fetches from entry `from` on, how many does it have?
      diverging:
        when: 'n2  \[1\]\[1\][^]*(only on the disk of n1|has a different entry)'
        hint: |
          n2 has an entry with this number, but compare its term with that of the leader's. Their logs diverge, and n2 will remove its
          entry. What can such a fetch acknowledge?
      unflushed:
        when: only on the disk of n2
        hint: |
          n2 has fetched the entry from the memory of n1. If n1 loses power now, n1 and n3 can elect a leader that lacks it. Which of its
          own entries may the leader count?
      never:
        when: never commits
        hint: |
          One of the two copies is not counted. Try your functions by hand with the last fetch: entry 1 has the term `log[0]`, and the leader's
          own copy counts too.
  - check: old-terms
    name: never replaced
    promise: in addition, no later leader replaces a committed entry, and no append is sent
    hints:
      - Three of five nodes had entry 2 when n1 committed it. Why could n5 still win the election?
      - "Voters compare the terms of their last entries. The entry of n5 has a later term than the one that n1 committed. Which entry on n3 would have stopped n5?"
      - "Only an entry of the leader's own term is safe as soon as a majority has it. All earlier entries are committed with it."
    mistakes:
      never:
        when: never commits
        hint: |
          A majority has the leader's newest entry, which no other node can outvote. `mayCommit` still refuses it.

end: |
  Only the direction has changed: a fetch is request, acknowledgement and heartbeat in one, and the commit rule is still Raft's. Kafka itself
  once committed records of an earlier term in this way (KAFKA-12619). Compare the folders `device/raft/push` and `device/raft/pull`, or run
  `npx --no-install adrift open` and click "more", then "beside pull".
