title: Votes
minutes: 25
reading: "Ongaro, Consensus: Bridging Theory and Practice (2014), sections 3.4 and 3.6.1"
file: votes.ts
earlierStarts: [2362127722]

question:
  text: |
    Each entry in a node's log has the term in which it was written. n1 has three entries, of the terms 1, 1 and 1. n2 and n3 have only
    two, of the terms 1 and 2. Their entry of term 2 is committed, and a client was told so.

    Suppose that nodes vote by a simple rule: the longest log wins. In term 3, n1 asks for votes. What happens?
  choices:
    a: n1 leads, and all is well, because it has the most entries
    b: n1 leads, and the committed entry is lost
    c: n1 leads, and gets the committed entry from n2 later
  run: { program: wrong/prefers-the-longer-log.ts, check: complete-log }
  answer: |
    n1 leads, and the committed entry is lost: a leader never takes entries from others, so n1 overwrites entry 2 on n2 and n3. So the
    simple rule is wrong, and n2 and n3 must refuse their votes. That costs entries 2 and 3 of n1, but they reached no other node, so no
    client relies on them.

checks:
  - check: single-leader
    name: one leader
    promise: a term has at most one leader, and a majority of the nodes can elect one
    hints:
      - Two nodes lead the same term. Which nodes have voted for each of them? Has a node voted for both?
      - "A node has one vote in each term. `votedFor` is the node that has it, or `null`. The same candidate may ask again, because the answer can be lost."
      - "This only helps if both candidates need the vote of a common node. How many votes must each of them need, so that two groups of voters always overlap?"
    mistakes:
      half:
        when: '\nn4[^]*both lead'
        hint: |
          With four nodes, each of two candidates has two votes. Half of the nodes is not a majority: what is the smallest number that is
          more than half, for an even and for an odd number of nodes?
      too-many:
        when: does not become leader|smallest majority
        hint: |
          A majority is alive, but its votes are not enough. If you need more votes than necessary, a few dead nodes stop the
          cluster. How many are necessary, so that any two groups of voters share a node?
  - check: complete-log
    name: nothing is lost
    promise: in addition, a new leader has every committed entry
    hints:
      - Compare the logs of the new leader and of its voters. Which entry is missing, and who could have noticed?
      - "A voter refuses if its own log is more up to date. Compare the terms of the last entries first: what does a later term say?"
      - "The later term is more up to date, whatever the lengths. If the terms are equal, the longer log is. If the lengths are equal as well, the voter may agree."
    mistakes:
      too-strict:
        when: does not become leader
        hint: |
          A voter refuses a candidate that has every committed entry. Then this majority can never elect a leader. Compare both logs in the picture: are
          they equal, or is the candidate's shorter, but of a later term?
      other-numbers:
        when: A voter's log
        hint: |
          Put these four numbers into your function. Does it compare the terms as numbers, and then the lengths? JavaScript compares
          lists as strings, so `[9] > [10]`. And in a sum, a great length can outweigh a term.
      longer-log:
        when: '\[1\]\[1\]\[1\]  leads'
        hint: |
          The longest log has won, but its entries are old: their leader never got them to a majority. What do the terms of the last
          entries tell you?

end: |
  Raft decides its elections by these three rules, and the same functions are in `device/raft/rules.ts`. `npx --no-install adrift fuzz
  --mutant votes-twice-in-a-term` breaks one of them in a whole cluster, and shows what clients then see.
