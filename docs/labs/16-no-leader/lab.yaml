title: No leader at all
minutes: 25
reading: "Attiya, Bar-Noy and Dolev, Sharing Memory Robustly in Message-Passing Systems (1995)"
file: register.ts
earlierStarts: [2324157314]

question:
  text: |
    Three nodes each have a copy of a value. A client writes "new", and the write is on its way: only n1 has it so far. Reads ask two
    of the three nodes, and return the newest copy. A client reads at n2 and gets "new". When it has the answer, it reads at n3.

    Can it now get the old value?
  choices:
    a: no, "new" was read before
    b: yes, if n3 does not ask n1
    c: yes, but only if a node dies
  run: { program: wrong/answers-what-it-finds.ts, check: atomic }
  answer: |
    Yes. n2 has asked n1 and found "new". n3 asks itself and n2, and both still have the old copy. For the client the value went back
    in time. You can prevent this with one line.

checks:
  - check: majority
    name: fresh
    promise: a read sees every write that had finished before
    hints:
      - A client has written at n1. Why does a read at n3 not see it?
      - "`latest` is a variable on one node. The value is in the copies: `newest` finds the newest of them."
      - "`newest((copy) => …)` calls your function with the newest copy on two of the three nodes. One of them has every write that has finished. Answer with `copy.value`."
    mistakes:
      finishes-too-early:
        code: store\([^]*then\(\)
        when: had finished
        hint: |
          The client gets the answer that its write has finished, but the others do not have the copy yet. When does `store` call the function
          that you give it?
      joins-a-question:
        when: 'asks (n\d) to read\.(?:(?!\1 answers a read)[^])*asks \1 to write[^]*had finished'
        hint: |
          A read was under way at a node when a write came. Did the write take its number from the read's `newest`? That answer can be
          older than a write that has finished in the meantime.
      old-number:
        when: 'has written "A"[^]*has written "B"[^]*had finished'
        hint: |
          A later write has not replaced an earlier one. A node keeps the copy with the greater number. How can a writer find a number that
          is greater than those of all finished writes?
  - check: atomic
    name: atomic
    promise: the value never goes back in time
    hints:
      - n2 answers with "new", although only one node has it. What should n2 make sure of first?
      - "Before it answers, the reader can give the others what it has found: `store(copy, then)`."
      - "`store(copy, () => …)` calls your function when two of three nodes have the copy. Answer only then."
    mistakes:
      stops-trying:
        when: Each time n2 asks
        hint: |
          Your read starts again when it finds a newer copy, and at some point it gives up. Writes can go on for ever. But must a read
          return the very newest copy? Which copy is safe to return?
      stops-waiting:
        when: For a year
        hint: |
          A node has answered although two nodes did not have the copy yet. Messages can be late for any time, so no timeout is
          long enough. When does `store` call your function?

mistakes:
  unusual-texts:
    when: may write any text
    hint: |
      Your code works with most strings, but not with these. `if (text)` is false for "", every `{}` already has a "constructor", and
      a shortened or changed string can equal another one. A `Map` or a `Set` of whole strings has none of these problems.

end: |
  This register has no leader: no election, and no gap when a node dies. So why use Raft? Try to add "set the value to B, but
  only if it is A": two clients could both find A, and both succeed. To decide between them, the nodes must agree, and this is
  consensus.
