title: Who may read?
minutes: 20
reading: "Ongaro, Consensus: Bridging Theory and Practice (2014), section 6.4"
file: lease.ts
earlierStarts: [4260856320]

question:
  text: |
    n1 leads, and its cable is cut. n2 and n3 elect n2, and a client writes "new" there. n1 has not noticed it. Now four clients read: one
    at n1, which answers at once; one at n1, which first asks a majority; one at n2, which first asks a majority; and one at the
    follower n3, which answers at once.

    Which of these reads can return the old value?
  choices:
    a: only the first one
    b: the first and the last one
    c: the first two
  run: { program: start/lease.ts, check: lease-ends }
  answer: |
    The first and the last one. n1 still believes that it leads, and a follower may not have the latest entries yet. A
    leader that asks a majority is safe, but each read then waits for the network. With a lease, a leader asks once, and answers
    alone for a while. The run shows the first of the four reads. n1 has asked once, before the cut, and answers at once ever
    since: its lease never ends. How long may a lease last?

checks:
  - check: lease-ends
    name: no old value
    promise: the lease ends before another node can lead, even if clocks are wrong by up to 5 %
    hints:
      - n1 answers alone, although n2 already leads. How long is it certain that there is no other leader?
      - "When the others agree, they vote for no other node for `electionTimeout`. So the lease can last as long, but from which moment?"
      - "Begin with `startedAt`: the others may have agreed directly after the question. Then make the lease shorter, because of the clocks."
    mistakes:
      begins-with-the-answer:
        code: 'return[^;]*answeredAt'
        when: still has its lease
        hint: |
          The answer took a while. The others' time began when they agreed, not when n1 received their answer. Which moment on its own
          clock was certainly earlier?
      drift:
        when: clock is [\d.]+ % slow
        hint: |
          Two clocks are wrong here. When n1 has measured 300 ms, more time has really passed. And the others have measured 300 ms when less
          has passed. Does your lease allow for both?
  - check: lease-lasts
    name: no needless question
    promise: in addition, the lease lasts as long as it can
    hints:
      - The lease ends, but no other node can lead yet. By how much is it too short?
      - "Fast clocks measure `electionTimeout` when only `electionTimeout / (1 + drift)` has passed. What does n1's slow clock show then?"
      - "A slow clock shows `1 - drift` of the time that has passed. Apply both to `electionTimeout`."
    mistakes: {}

end: |
  A lease replaces a question to the other nodes with trust in clocks. If a clock is wrong by more than you allowed for, clients read old
  values. So Adrift's boards ask a majority, unless you turn leases on. `npx --no-install adrift fuzz --mutant leases-that-ignore-clock-drift` shows
  what happens with the usual mistake.
