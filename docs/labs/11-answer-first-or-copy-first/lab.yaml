title: Answer first or copy first?
minutes: 20
reading: "Kleppmann, Designing Data-Intensive Applications (2017), chapter 5"
file: leader.ts
earlierStarts: [2948955369]

question:
  text: |
    A shop counts visits and orders in a cache on three nodes. n1 leads: it applies each write, and copies it to the others. It can
    answer first and copy afterwards, or copy first and answer afterwards.

    Now n1's cable is cut, and another node takes over. The shop runs beside n1, and sends it about 400 writes a second. How many answered writes
    are lost in each way, if the cut lasts for seconds? And how long did a client wait for an answer before the cut?
  choices:
    a: "answer first loses a few; copy first loses none, and waits several times as long"
    b: "answer first loses hundreds; copy first loses none, and waits several times as long"
    c: "answer first loses hundreds; copy first loses a few, and waits about as long"
    d: "neither loses any, since n1 copies them later; copy first only waits longer"
  run: { program: start/leader.ts, check: few-lost }
  answer: |
    Answering first loses hundreds: not only the writes that were on their way, but all that n1 answers during the cut. It cannot copy
    them later, because the next leader has counted on without them. Copying first loses none, since n1 answers nothing while it is cut
    off. But then every write waits for the network and for two disks, also on days without a fault. Is there a rule in between?

checks:
  - check: few-lost
    name: few lost writes
    promise: every write is answered while the cables are whole, and a cut loses at most 20 answered writes
    hints:
      - n1 does not know that its cable is cut. What does it see that is different during the cut?
      - "While the cables are whole, `uncopied` stays small. During the cut it grows with each write, and all of these writes will be lost."
      - "Answer at once as long as `uncopied` is within a limit. Above it, let the client wait."
    mistakes:
      never-answers:
        when: never gets an answer
        hint: |
          A cache that does not answer loses nothing, and is of no use. When a write has been copied, the leader asks you again, and
          `uncopied` is 0. What is the risk of answering then?
      stops-waiting:
        when: In the next 2\.40 s
        hint: |
          Your rule survives a short cut, but not a longer one. Does it answer after all when too many writes wait? A write is no
          safer because many others are uncopied, too.
      counts-itself:
        when: \n21 answered writes are gone
        hint: |
          That is one too many. `uncopied` already includes the write that you are asked about.
      holds-some:
        when: answered writes are gone
        code: '%'
        hint: |
          Holding back some answers stops only their own clients. The others go on, and get answers for writes that cannot be copied. When
          must all of them wait?
  - check: quick-answers
    name: quick answers
    promise: in addition, 9 of 10 visits are answered within 3 ms while the cables are whole
    hints:
      - Visits wait although no cable is cut. How large does `uncopied` get when many visits arrive at the same moment?
      - "A copy takes some milliseconds, so none of the visits that arrive together is copied before the last one is applied."
      - "The limit must be large enough for the visits that arrive together, and no larger than the loss that the shop accepts."
    mistakes:
      always-waits:
        when: Nearly all visits
        hint: |
          Copying first loses nothing, but each answer needs messages to another node and a write to its disk. The shop
          accepts the loss of 20 writes. How can you use that?
  - check: no-lost-order
    name: no lost order
    promise: in addition, a cut loses no answered order
    hints:
      - A lost visit spoils a statistic, but a lost order is a customer who waits in vain. Must both follow the same rule?
      - "Only visits must be quick. `key` tells you which kind of write you are asked about."
      - "Copy first for orders, and keep your limit for visits."
    mistakes:
      only-one:
        when: \n1 answered order is gone
        code: orders|visits
        hint: |
          Even one uncopied write can be lost, and here it was the order itself. For which value of `uncopied` is an order safe?

end: |
  No rule is both quick and safe for the same write: an answer that does not wait for a copy can be lost. You can only bound the loss, and
  choose for each write. In Adrift's cache, your limit is the setting `lagMax` of the mode `best-effort`, and a client that sends `WAIT 1 0`
  after an order waits for its copy. The mode `majority` always copies first. `npx --no-install adrift run cache-best-effort` and
  `npx --no-install adrift run cache-majority` show both. Redis answers first, and by default without a limit. In lab 12, an event log offers the same choice.
