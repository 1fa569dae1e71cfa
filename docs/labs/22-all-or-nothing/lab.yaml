title: All or nothing
minutes: 40
reading: "Gray and Lamport, Consensus on Transaction Commit (2006)"
file: transfer.ts
earlierStarts: [1086130763]

question:
  text: |
    A transfer changes two accounts, on the nodes n2 and n3. Both have locked their accounts and voted yes. n3 now waits for the
    decision of n1, the coordinator. A whole hour passes without a message.

    May n3 give up, and abort its part of the transfer?
  choices:
    a: yes, after an hour n1 is certainly dead
    b: yes, aborting is always safe
    c: no, n2 may have committed
  run: { program: wrong/guesses-abort.patch, check: transfer-crashes }
  answer: |
    No. n1 has crashed when its decision had reached only n2. So n2 has committed, and n3 aborts: money has left one account, and never
    reaches the other. With its yes, a shard gives up the right to decide alone.

checks:
  - check: transfer-votes
    name: votes
    promise: all shards commit, or none
    hints:
      - A commit cannot be undone. What must be certain about the other accounts before the first shard commits?
      - Use two phases. In the first, each shard only calls `prepare()`, and sends the result to the coordinator as its vote.
      - In the second phase, the coordinator sends all shards its decision. That is commit if all have voted yes, and otherwise abort. Only on that message does a shard call `commit()` or `abort()`.
  - check: transfer-network
    name: network
    promise: all shards commit or none, even if messages are lost, repeated or late
    hints:
      - Which node waits for the message that is lost or late? And what does a second copy of a message change?
      - Send a message again and again with `node.after`, until it is answered. The decision needs an answer too.
      - Keep the names of the shards that have answered in a `Set`, for each phase. Decide only once, and ignore later votes. Every 100 ms, send the message of the present phase to the shards that are not in the set. A shard answers every copy, `prepare` with its vote and the decision with `done`.
  - check: transfer-crashes
    name: crashes
    promise: all shards commit or none, even if nodes crash and start again
    hints:
      - What has the node forgotten in its crash, and which other node relies on it?
      - Save that the transfer has begun, and later the decision, each before you send its messages.
      - Timers end with a crash. Save the coordinator's phase (prepare, commit or abort) whenever it changes. If `node.saved` has a phase at the start, send its message to all shards until each has answered again. A shard that only answers needs to save nothing.
  - check: transfer-patience
    name: patience
    promise: all shards commit or none, even if a fault lasts for years
    hints:
      - Does a node give up after some time, or after a number of tries? What can it know about the others then?
      - A coordinator that has not decided may give up and abort. After the decision, the nodes must try until every locked shard has it. Remove every limit on those tries, and every timer that makes a locked shard commit or abort.

mistakes:
  guesses:
    when: '(n\d+) locks[^]*\1 (commits|aborts) when (a timer ends|it starts)[^]*(Only a part|It calls)'
    hint: |
      A shard with a locked account has acted without a message. Did it guess? If it aborts, another shard may have committed. If it
      commits, another may have refused. No timeout is long enough: after a yes, a shard must wait for the decision, or ask for it.
  never-commits:
    when: nothing goes wrong
    hint: A bank that never commits loses no money, but is of no use. What does your coordinator do when the last yes arrives?

end: |
  This is two-phase commit. It never leaves half a transfer, but it can block: while the coordinator is dead, a shard that has voted yes
  may have to keep its account locked. If several nodes make the decision by consensus, any majority of them can end that wait.

  Check one thing yourself: does your coordinator save its decision before it sends it? Both orders pass here, because `node` holds back a
  handler's messages until its state is saved. A real network does not wait. Write the decision to disk first, and only then send it.
