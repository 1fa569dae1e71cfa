title: Your own Raft, completed
minutes: 300
reading: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, §5.3, §7 and §8"
file: raft.ts
earlierStarts: [1091700975, 3670069818, 326550122]
anyLanguage:
  library: ../../../device/program/libraries/adrift.py
  goLibrary: ../../../device/program/libraries/adrift-rpc.go
  protocol: ../19-your-own-raft/protocol.md
continues:
  lab: 19-your-own-raft
  mark: 'raft_snapshot|\bCompacted\{'
  note: This lab continues your Raft of lab 19, which has not passed yet. Finish lab 19 first. Until you change the code here, it follows your code there.

question:
  text: |
    A client that gets no answer sends its request again. So each node of this Raft remembers the requests that it has applied, with
    their answers. When a request arrives, the leader looks it up. It answers a known one from memory, and appends any other to its log.

    Can a write still take effect twice?
  choices:
    a: no, the leader recognises every copy
    b: only if the leader changes or restarts
    c: yes, even with one leader and no crash
  run: { program: wrong/checks-on-arrival.patch, check: raft-retry }
  answer: |
    Yes. The copy arrived while the first entry was in the log, but not applied yet. So the leader appended it again, and the second
    entry undid another client's write. A node must look for a repeated request when it applies an entry.

checks:
  - check: raft-retry
    name: retry
    promise: a repeated request takes effect once, and gets its first answer
    stage: { page: 1-retry.md, answer: steps/retry }
    hints:
      - What do two copies of a request have in common? Which part of your code runs for both, in the same order on every node?
      - A new leader must recognise a request that the old one has answered. It has only the log, from which it builds its store. What else can it build from the log?
      - "When you apply an entry, compare its `msg_id` with that of the client's session. Higher: execute it, and keep the number and the answer. Equal: use the kept answer. Lower: skip it."
    mistakes:
      late-copy:
        when: 'A late copy[^]*"a request takes effect once'
        hint: The client had already sent a later request when this copy arrived. What does your code do with a `msg_id` that is lower than the session's?
      executes-twice:
        when: had replaced that value
        hint: The request is in the log twice, and the old value has come back. Does every node look for the client's session when it applies an entry?
      another-answer:
        when: at its first entry it
        hint: The client must get the answer of the first entry, even an error. Does every node keep that answer, also while it follows?
      never-answers:
        when: again and again
        hint: The leader may take this request for one that needs nothing more. But its first entry may be replaced, uncommitted, or answered in vain. Appending it again is always safe. Compare each `msg_id` as a number.
  - check: raft-catch-up
    name: catch-up
    promise: a follower catches up within 20 round trips
    stage: { page: 2-catch-up.md, answer: steps/catch-up }
    hints:
      - Follow `nextIndex` and the number of entries for each message to this follower. Which of them moves in small steps?
      - The follower sees why it refuses. What could it send back if its log is too short? And what if its entry has another term?
      - Going back too far only sends some entries again. So skip all of the follower's entries of the conflicting term, and send everything from there.
  - check: raft-snapshot
    name: snapshot
    promise: the saved state stays small, and snapshots lose nothing
    stage: { page: 3-snapshot.md, answer: answer }
    hints:
      - Which lines of your code use the log's length, or a position in it? Which of them are still right when its beginning is gone?
      - "First let only three functions read the log: for the last index, the term at an index, and the entries after an index. Then subtract the snapshot's index in these."
      - "Taking, installing and loading a snapshot must end in the same state: the snapshot, the rest of the log, the commit index, the store and the sessions all fit together, and are saved and reported."
    mistakes:
      only-when-idle:
        when: while clients keep sending
        hint: Does the node put off its snapshot until it has nothing else to do? A busy node never gets there. Entries that are not committed yet can stay in the log after a snapshot.
      no-snapshot:
        when: may stay in the log
        hint: Each node takes its own snapshots, also as a follower. Do so after it has applied entries, and report `raft_snapshot`.
      large-state:
        when: characters of JSON
        hint: Look at what you save. Does it still have the entries that the snapshot covers, or something for each request? A client needs only its latest answer.
      late-snapshot:
        when: 'It had already committed[^]*("a request takes effect once|"linearizable"|"the committed log explains)'
        hint: A node reported a snapshot that ends before its commit index. If it came from the leader, it took the store and the sessions back. Do you compare it with the commit index, or only with the node's own snapshot?
      no-sessions:
        when: '"a request takes effect once'
        hint: The first entry of this request may be in a snapshot. Are the sessions in it too, and does a node take them over both at a start and from its leader?

# Once a node takes snapshots, their mistakes can also fail an earlier stage.
mistakes:
  another-store:
    when: '"the committed log explains the answers"|"linearizable"'
    code: raft_snapshot|Compacted\{
    hint: This node's store is not what its log gives. Is the store replaced exactly when a snapshot is loaded or installed? Are its keys still numbers after JSON? Does applying continue just after the snapshot?
  loses-entries:
    when: '"a committed entry is never removed"|"a follower keeps the entries'
    code: raft_snapshot|Compacted\{
    hint: A snapshot or an AppendEntries can be older than the follower's log. Ignore a snapshot that ends within the committed entries, and keep the entries after one that matches.
  keeps-entries:
    when: '"log matching"'
    code: raft_snapshot|Compacted\{
    hint: Entries may follow a snapshot only if the log had its last entry, with the same term. Reports count indexes from the very first entry, and after a start `raft_snapshot` replaces `raft_log`.
  unsaved:
    when: '"the log survives a crash"'
    code: raft_snapshot|Compacted\{
    hint: Save a snapshot from the leader before you confirm it. After a start, report it with the entries after it.
  wrong-end:
    when: '"a snapshot ends with'
    code: raft_snapshot|Compacted\{
    hint: A snapshot has the term of its last entry, which may be older than the node's term. Look it up before you shorten the log.
  old-snapshot:
    when: kept arriving
    code: raft_snapshot|Compacted\{
    hint: A message of an older term must not restart the election timer. Does the node refuse an InstallSnapshot of an older term, as it does an AppendEntries?
  empty-log:
    when: '"votes are for logs that are up to date"|"leader completeness"|"a leader is elected"'
    code: raft_snapshot|Compacted\{
    hint: Just after a snapshot, the log may be empty. Its last index and term are then those of the snapshot, for candidates and for voters.
  confirms-too-much:
    when: '"a committed entry is on a majority"'
    code: raft_snapshot|Compacted\{
    hint: The result of InstallSnapshot confirms only the entries in that snapshot. And a snapshot may cover only committed entries.
  stuck:
    when: '"all nodes catch up"|"clients are answered"|"a leader stays"'
    code: raft_snapshot|Compacted\{
    hint: Does the leader send its snapshot, again if necessary, when the entry at `nextIndex` is gone? Does the follower answer a snapshot that it ignores, and does `nextIndex` move on then?

end: |
  Your Raft now executes each request once, repairs followers quickly, and no longer grows with each request. Its sessions still grow with
  each new client: `device/machine/sessions.ts` shows how Adrift's boards limit them.
