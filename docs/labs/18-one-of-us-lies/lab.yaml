title: One of us lies
minutes: 40
reading: "Bracha, Asynchronous Byzantine Agreement Protocols (1987)"
file: tell.ts
earlierStarts: [845207730]

question:
  text: |
    n1 sends n2, n3 and n4 a message, but one of the four nodes lies, and the others do not know which. So each node repeats to all others what it
    has received from n1, and delivers a message only when three nodes have repeated the same one.

    Can a liar achieve that only some of the honest nodes deliver?
  choices:
    a: no, three of four is a majority
    b: "yes, if n1 is the liar"
    c: yes, whichever node lies
  run: { program: wrong/only-echoes.ts, check: agreement }
  answer: |
    Yes, if n1 lies. It sends the message to only two nodes. Their two repetitions are not enough, but n1 adds a third one, which
    it sends to a single node. That node delivers, and the others never will.

checks:
  - check: consistent
    name: same message
    promise: no two honest nodes deliver different messages
    hints:
      - n1 tells one node "A" and another one "B". How can the honest nodes notice?
      - "They can compare: when n1's message arrives, send an echo of it to all nodes, `tellAll({ kind: \"echo\", message })`. Echo only the first one."
      - "Deliver when enough different nodes have sent the same echo. With two groups of three among four nodes, at least one honest node is in both, and it has echoed only one message."
    mistakes:
      forgets-notes:
        when: new messages
        hint: |
          The liar has sent so many notes that your node has forgotten or ignored others. How can a node save memory without
          letting the liar decide what it keeps? An honest node sends only one note of each kind.
      counts-notes:
        when: '(n4 sends .*)\n\1'
        hint: |
          The liar has sent the same note again, and it has counted again. What must you count instead of notes?
      trusts-any-sender:
        when: '^(?![^]*any text)[^]*n[2-4] sends n\d the message'
        hint: |
          The liar has sent a message of its own, and a node took it for that of n1. What does `receive` get besides the note?
      two-echoes:
        code: size >= 2|size > 1|size === 2
        when: '^(?![^]*any text)[^]*(different messages|n1 is honest)'
        hint: |
          Of two equal echoes, one can be from an honest node, and one from the liar. So the liar can help two messages at once. How many
          equal echoes do you need?
      waits-for-all:
        code: size === 4|size >= 4|size > 3|ids\.length
        when: '^(?![^]*any text)[^]*n1 is honest'
        hint: |
          The liar may also say nothing. Then your node never delivers. How many nodes are certain to answer?
  - check: agreement
    name: all or none
    promise: in addition, either all honest nodes deliver, or none
    hints:
      - One node has three echoes, one of them from the liar. The others have two. How could that node help them?
      - "Add a step: at three equal echoes, do not deliver, but send `ready` to all nodes. How many nodes must be ready before you deliver?"
      - "Deliver when three nodes are ready. And if two are ready, one of them is honest: then become ready, too, even without three echoes."
    mistakes: {}

mistakes:
  unusual-texts:
    when: may write any text
    hint: |
      Your code works with most strings, but not with these. `if (text)` is false for "", every `{}` already has a "constructor", and
      a shortened or changed string can equal another one. A `Map` or a `Set` of whole strings has none of these problems.

end: |
  Your nodes keep their guarantees, whatever one of the four does. With three nodes there is no such rule: if you wait for all three, a silent liar stops
  everything, and if you wait for two, a liar can split the others. To tolerate f liars, you need more than 3f nodes.
