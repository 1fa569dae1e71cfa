title: Figure 8
minutes: 30
reading: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), figure 8"
file: schedule.ts
earlierStarts: [3020638363, 76690879]

question:
  text: |
    At first, only n1 and n2 have an entry of term 2. Then n1 leads again, in a new term, and copies this old entry to one more
    node. After that, three of five nodes have it.

    Is the entry safe?
  choices:
    a: yes, three of five are a majority
    b: no, another leader can still replace it
    c: only if the leader survives
  run: { program: ../04-which-rule-is-broken/wrong/counts-old-terms.ts, check: campaign }
  answer: |
    No. n5 has an entry of a later term, so it still gets the votes of a majority, and replaces the entry that n1 has applied. This is
    figure 8 of Raft's paper.

checks:
  - check: figure-8
    name: figure 8
    promise: the broken Raft loses an applied entry, with at most 6 faults
    hints:
      - Which node could win an election although a majority has "A"? What must be in its log?
      - "A log that ends in a later term wins. So n5 must lead once while n1 is cut off: then it has an entry of its own, which no other node needs to get."
      - "Then heal the cables, and let n1 lead again. It copies \"A\" to a majority, and applies it. Cut it off, and let n5 lead once more."
    mistakes:
      too-many:
        when: are enough
        hint: |
          Each `cut` and each `heal` is a fault. Which of them changes nothing? A node that no longer leads does no harm.

end: |
  Raft's rule against this: a leader counts only entries of its own term. As soon as a majority has one of these, no node without it
  can win an election, and all entries before it are safe, too.
