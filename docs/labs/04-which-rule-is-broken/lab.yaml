title: Which rule is broken?
minutes: 20
reading: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), figure 2"
file: rules.ts
earlierStarts: [3486566767, 613338178]

question:
  text: |
    The nodes of this lab are called n1, n2 and so on.

    n1 leads, and its cable is cut. Clients write "A" and "B" to it, which no other node gets. Meanwhile n2 becomes leader, and n2 and n3
    store other entries at the same places.

    The cable is repaired, and n3 becomes leader. It sends n1 its latest entry. n1 appends it behind "A" and "B", and applies all of
    them. Now the state of n1 differs from that of the others. Which rule of Raft is broken?
  choices:
    a: a node that sees a later term joins it, as a follower
    b: a node refuses messages of an earlier term
    c: a follower replaces an entry if the leader sends another one for the same place
    d: a follower appends an entry only if the one before it is the same as the leader's
    e: an entry of an earlier term is not committed by counting
  run: { program: start/rules.ts, check: campaign }
  answer: |
    The broken rule: a follower appends an entry only if the one before it is the same as the leader's. n1 still has two entries of
    term 1, where the others have entries of term 2. It should have refused the new one. Then the leader would have gone back, and
    replaced both.

checks:
  - check: campaign
    name: campaign
    promise: all nodes apply the same entries, and no term has two leaders
    hints:
      - "Compare the logs from the left, by the terms of their entries. Which is the first entry that differs, and how could the next one get behind it?"
      - "Before a follower appends an entry, it looks at the one before. `isConsistent` gets the term of that entry in both logs. What does it do with them?"
      - It is not enough that the follower has an entry there. If both entries have the same term, they are the same, and so are all before them.
    mistakes:
      two-leaders:
        code: majorityOf
        when: both lead
        hint: |
          Two nodes lead in the same term. Each of them needs a majority, and any two majorities share a node, which has only one vote.
          Compare `majorityOf` and `isVoteFree` with this.
      lost:
        code: isLogUpToDate
        when: The cable of n3 is cut
        hint: |
          n3 was cut off and lacks an entry that was applied. Now it leads, and replaces that entry with its own. Which nodes should not
          have voted for it?
      counts-old-terms:
        code: mayCommitByCounting
        when: Now three of five nodes have it
        hint: |
          Three of five nodes have the entry of term 2, and n1 applies it. But n5 has an entry of term 3, so it can still win, and replace
          the other one. When is an entry safe from that?
      too-strict:
        when: Nothing is broken
        hint: |
          Even without any fault, the nodes get nothing done. A rule must forbid what is wrong, and allow everything else. Which one
          refuses everything?

end: |
  Each rule prevents one kind of failure. Adrift tests its own Raft in the same way: it breaks one rule at a time on purpose, and a run
  must find the failure. Break the other three rules in your file, and look at what happens.
