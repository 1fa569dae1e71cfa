title: One decision
minutes: 60
reading: "Lamport, Paxos Made Simple, section 2"
file: paxos.ts
earlierStarts: [587410985]

question:
  text: |
    Three nodes must decide one value. A node sends its client's value to all nodes, and decides it once a majority has
    accepted it. Each node accepts every value that it receives.

    Can two nodes decide different values?
  choices:
    a: no, because any two majorities share a node
    b: only if a node restarts
    c: yes, even without a restart
  run: { program: start/paxos.ts, check: paxos-one-value }
  answer: |
    Yes. The two majorities do share a node, but it accepts both values. It must either reject one proposer, or report the
    first value to the second proposer. Paxos does both.

checks:
  - check: paxos-one-value
    name: one value
    promise: all decisions are the same proposed value, although messages are late or lost
    hints:
      - Look for a node that answered both proposers. What should it have reported or rejected? If it did, what did the proposer do with that answer?
      - "A node keeps the highest ballot that it has seen in `prepare` or `accept`, and ignores lower ones in both. No two nodes may use the same ballot: take `round * node.ids.length + node.ids.indexOf(node.id) + 1`, from round 0 on. Of three nodes, n1 then has 1, 4, 7."
      - |
        Write five handlers. Each message carries its ballot. A proposer counts only the answers to its present ballot.

        `propose`: take a new ballot, forget all answers, and send `prepare` to all nodes.

        `prepare`: ignore a ballot below `promised`. Otherwise set `promised` to it, and send back `promise` with the last accepted ballot and value, if any.

        `promise`: at the first majority, and only then, send `accept` to all. Take the reported value with the highest ballot, or else your own.

        `accept`: ignore a ballot below `promised`. Otherwise set `promised` to it, keep the ballot and value as accepted, and send back `accepted`.

        `accepted`: at a majority, decide the value that you sent in `accept`.
    mistakes:
      late-collision:
        when: 'cut off for up to \d\d+ timeouts[^]*has decided'
        hint: |
          Compare the ballots of the two proposers. A node can try any number of times: can it then reach a ballot of another node?
  - check: paxos-repeats
    name: repeats
    promise: only one value is decided, even if messages arrive several times
    hints:
      - Look for a message that arrives once more. What did its second arrival change?
      - Two answers from one node are not two nodes.
      - Keep the senders of the answers in a `Set` or a `Map`, in both phases, and begin each ballot with empty ones.
  - check: paxos-restarts
    name: restarts
    promise: only one value is decided, even if nodes restart
    hints:
      - Compare what the node had sent before its restart with what it had saved. On what do the others still rely?
      - A node must remember the highest ballot that it has seen, and the value that it has accepted with its ballot. `node.save` replaces all that was saved before.
      - A proposer must never use a ballot twice, because old answers can still arrive. Save its round when it sends `prepare`. Its message to itself may be lost. So save one object with the round, the highest ballot seen, and the accepted ballot and value, whenever one changes. Read it from `node.saved` at the start.
    mistakes:
      late-round:
        when: 'cut off for up to \d+ timeouts[^]*both before and after its restart'
        hint: |
          After many attempts, the node has used a round that its saved state does not cover. With which round does it go on after a
          restart, and is that always a new one?
  - check: paxos-progress
    name: progress
    promise: once the network is calm, each node with a proposal decides
    hints:
      - What does the node wait for? Will any running node still send that?
      - Start a timer with each attempt. If it ends before this node has decided, try again with a higher ballot, however often that takes.
      - Two proposers that try again at once can interrupt each other forever. Wait for a random time, as in `node.after(100 + 100 * node.random(), tryAgain)`, and need no more than a majority.
    mistakes:
      lease:
        when: keep trying in vain
        code: \b[lL]ease|nowMs|Date\.now
        hint: |
          Does a node hold off other proposers for a time? If each proposer keeps renewing that at a minority, none ever gets a majority.

mistakes:
  empty-text:
    when: 'proposes ""'
    hint: |
      One value in this run is the empty text. `if (value)` and `value || other` treat it as no value. Does your code?
  half:
    when: '(has [246] nodes|and n[246] start)[^]*has decided'
    hint: |
      This run has an even number of nodes. Two halves share no node. Does your majority need more than half?

end: |
  You have built Paxos. It never decides two values, whatever the timing. It needs good timing only to finish. A log needs one
  such decision for each entry: `device/algorithms/paxos/multi` does that with one prepare for all of them.
