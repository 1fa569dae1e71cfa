title: Your own Raft
minutes: 480
reading: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, Figure 2 and §5"
file: raft.ts
earlierStarts: [1091700975, 3670069818, 326550122]
anyLanguage:
  library: ../../../device/program/libraries/adrift.py
  goLibrary: ../../../device/program/libraries/adrift-rpc.go
  protocol: protocol.md

question:
  text: |
    In this lab you write Raft, one small step at a time. First, look at someone else's, on the nodes n0, n1 and n2.

    It has a single mistake. A follower that receives entries from index 5 on first deletes its own from index 5 on, and then appends
    the new ones. A correct Raft deletes entries only from the first one that conflicts with a new one.

    There is one leader, and no node crashes. Can a follower lose a committed entry?
  choices:
    a: no, the leader sends it what it lacks, and nothing else
    b: only if a cable is cut
    c: yes, if one message is late or arrives twice
  run: { program: wrong/cuts-on-late-append.patch, check: raft-replicate }
  answer: |
    It can. Here a message was overtaken by the next one, so it had fewer entries than the follower had acknowledged. Clients would notice this only after a failover at
    the wrong moment, so the bench checks your nodes' logs, and not only their answers. Each rule of Raft is there for such a reason.

checks:
  - check: raft-elect
    name: elect
    promise: one leader is elected, and never two in a term
    stage: { page: 1-elect.md, answer: steps/elect }
    hints:
      - Which event makes a follower act when no message arrives? And which events must put that off?
      - "Follow one election: the timer ends, the term rises, the node votes for itself, asks the others, and counts their answers. Watch each step under Variables in the browser, or print it to standard error. Which one is missing?"
      - "Begin each handler in the same way: if the message has a higher term, take it over, forget the vote, and become a follower. If it has a lower term, refuse a request with your own term, and ignore a result."
  - check: raft-replicate
    name: replicate
    promise: logs match and clients get right answers, also if messages are lost, late or repeated
    stage: { page: 2-replicate.md, answer: steps/replicate }
    hints:
      - "Follow one request: the leader appends it, followers append it, their results arrive, the leader commits and answers, followers commit. Where does it stop?"
      - For each of your messages, what happens if it arrives a second time, a second later? Handling it again must change no log, and count no vote or copy twice.
      - "Let a result carry the index up to which the logs match: `prevLogIndex` plus the number of entries. The leader keeps the highest for each follower, and commits the highest index that a majority has reached."
  - check: raft-split
    name: split
    promise: no read is stale and no committed entry is replaced, also if cables are cut
    stage: { page: 3-split.md, answer: steps/replicate }
    hints:
      - Two nodes believe that they lead. What does the one with the older term still do, and what must the others do with its messages?
      - Write down the three logs at the moment of the heal, as rows of terms. Then apply your code to them by hand.
      - An index alone does not name an entry. Wherever your code compares indexes or lengths of two logs, it must compare terms first.
  - check: raft-restart
    name: restart
    promise: terms, votes and logs survive crashes
    stage: { page: 4-restart.md, answer: steps/restart }
    hints:
      - What had the node confirmed to others before it crashed? What does it know of that afterwards?
      - Find each line that changes the term, the vote or the log. Does a save follow in the same handler?
      - Save all three together, load all three at the start, and report them. Everything else begins anew, the commit index and the store too.
  - check: raft-figure-8
    name: figure-8
    promise: committed entries stay, also if leaders are cut off just after they append
    stage: { page: 5-figure-8.md, answer: answer }
    hints:
      - A majority has the entry. Which node lacks it, and could still win an election?
      - Voters compare the term of the last entry first. So which entries protect a log against such a candidate?
      - Count copies only for an entry of the leader's current term. When that is committed, all entries before it are committed with it.
  - check: raft-hostile
    name: hostile
    promise: all invariants hold and all answers are right, also in random schedules
    stage: { page: 6-hostile.md, answer: answer }
    hints:
      - Which node acts on something that was true in an earlier term, or in another role?
      - Write down the logs after each step of the schedule, as rows of terms. Beside the leader's, write its `matchIndex` for each follower. Which number is not true?
      - Compare your code with Figure 2, one sentence at a time. For each shortcut that the figure does not have, ask what a late message or a new leader does to it.

mistakes:
  unreported-change:
    when: but does not report that
    hint: The checks and the diagram know a node only from its reports. Change the role, the term, the vote, the log and the commit index only with `become`, `voteFor`, `writeLog` and `commit`, which send them.
  ignores-its-majority:
    when: although a majority voted for
    hint: Follow one vote. Does the reply say that it is granted? Does the candidate count it, and its own? And does it report its new role, as `become` does?
  misuses-its-lock:
    when: 'deadlock[:?] |holds a lock during a call|DATA RACE|data race'
    hint: Take the lock once, where a handler or a goroutine begins, and let helpers assume that it is held. Release it before a call, a sleep or a channel, and check role and term again afterwards.
  votes-twice:
    when: '"one vote in a term"(?!.* before its restart)'
    hint: Two candidates asked in the same term. Does the node remember its first vote, also one for itself? Is the vote forgotten anywhere but where the term rises?
  restarts-its-timer:
    when: '"a leader is elected".* kept arriving'
    hint: These messages do not show that there is a leader, yet they put off the election. Find each line that restarts the election timer. Does it also run for a refused vote, a message of an older term, or a client's request?
  no-timer-after-leading:
    when: '"a leader is elected".* stepped down as leader'
    hint: A leader has no election timer. Which line starts it again when a result or a refused candidate deposes the leader? No heartbeat may follow.
  fixed-timeout:
    when: '"a leader is elected"(?!.* (follower|majority voted)).* candidate'
    hint: The terms rise, and each node is a candidate in each. If all timers end together, each node votes for itself. Draw a new random timeout for each election.
  keeps-its-vote:
    when: '"a leader is elected"(?!.* majority voted).* candidate'
    hint: No candidate has the reported votes of a majority. Is each vote reported? If so, why do the voters refuse? A vote binds a node only for one term, so it must be free again in the next.
  does-not-yield:
    when: A candidate does not yield
    hint: Two nodes campaigned in the same term, so the winner's AppendEntries has no higher term. What does your handler do with the role if the terms are equal?
  does-not-step-down:
    when: 'cut off[^]*"a leader stays".* leader in .* leader in'
    hint: The old leader is back, and still leads. Which messages show it the newer term? Results carry a term too, and a higher one deposes a leader.
  no-heartbeats:
    when: '"a leader stays"(?!.*does not yield)'
    hint: Followers start elections although there is a leader. Does it send heartbeats again and again, and does each one restart the follower's timer?
  does-not-back-off:
    when: '"clients are answered"|"all nodes catch up"'
    hint: Nothing wrong was committed, but a request or a follower is stuck. Does the leader lower `nextIndex` after each refusal, and send again? Do heartbeats carry what a follower lacks, and the commit index?
  counts-a-vote-twice:
    when: 'arrives twice[^]*"a leader has the votes'
    hint: One voter's answer arrived twice. Count voters, not answers.
  counts-an-old-vote:
    when: '(old messages|held up|late)[^]*"a leader has the votes'
    hint: An answer from an earlier election arrived late. For which term was that vote? Compare the term of each answer with the current one.
  keeps-old-votes:
    when: '"a leader has the votes|"election safety"'
    hint: The candidate counted a vote that it did not get in this term. Is it left from its last election? A majority is more than half of all nodes, and each vote must be reported.
  obeys-an-old-leader:
    when: '(cut off|no other node|are lost)[^]*"a committed entry is never removed"|"terms never fall"|"leader append-only"|"a node is in the latest term'
    hint: Compare the terms before anything else. A higher term makes any node a follower of that term. A request with a lower term is outdated, so refuse it and change nothing. No other message that you refuse may change the log either.
  cuts-on-late-append:
    when: '"a committed entry is never removed"|"a follower keeps the entries'
    hint: A late or repeated message has fewer entries than the follower. Remove entries only from one that has the same index as a new one, and another term.
  appends-twice:
    when: '"log matching"'
    hint: |
      The first new entry belongs at `prevLogIndex + 1`, which need not be the end of the log. And it belongs there only if the entry at
      `prevLogIndex` has the term `prevLogTerm`.
  matches-own-length:
    when: '"a committed entry is on a majority"'
    hint: |
      A result arrives some time after its request, and the leader's log may have grown. It proves only what that request contained, and
      only for that term. A follower, in turn, may commit only entries that it has just compared with the leader's.
  commits-unchecked-entries:
    when: '"state machine safety"'
    hint: |
      `leaderCommit` is an index into the leader's log, and a follower may have other entries there. So it must first compare the term of
      the previous entry, and then commit only up to the last entry of this message.
  takes-0-for-no-value:
    when: '"write 0 to key 1", and gets ok[^]*"no such key"[^]*"linearizable"|with "no such key", but .* the key has 0\.'
    code: '!\s*store(\.get\(|\[)'
    hint: The key has the value 0, which counts as false in a condition. Ask whether the store has the key.
  applies-twice:
    when: '"the committed log explains the answers".*"cas key 2'
    hint: This node's store is not what the committed log gives. Each entry must be applied exactly once. Can a late message lower `commitIndex`? Is the store rebuilt from the first entry after a restart?
  answers-early:
    when: '"the committed log explains the answers"'
    hint: An entry in the leader's log can still be lost. Answer when the entry is applied, and check that the entry at that index is still the client's.
  refuses-what-may-commit:
    when: '"a refused request is never committed"'
    hint: The node gave up on an entry, but another node still had it, and won an election. Which answer is true while the node cannot know the outcome?
  reads-locally:
    when: '"linearizable"'
    hint: A leader cannot know that it still leads, and a new one may not have applied everything yet. Let reads go through the log, as writes do.
  votes-for-longer-log:
    when: 'own reported log ends with entry \d+ of term (\d+) .* ends with entry \d+ of term (?!\1 )'
    hint: The candidate's log ends in an older term, so it is less up to date, however long it is. Only with equal terms does the length decide.
  votes-for-any-log:
    when: '"votes are for logs that are up to date"|"leader completeness"'
    hint: The voter has an entry that the candidate lacks. RequestVote must carry the index and term of the candidate's last entry, and the voter must compare them with its own.
  forgets-its-term:
    when: '"the term survives a crash"'
    hint: A node that forgets its term can vote in it again, and obeys deposed leaders. Save the term whenever it rises, also without a vote, and load it at the start.
  forgets-its-vote:
    when: '"the vote survives a crash"|voted for \w+ before its restart'
    hint: The term was saved, but the vote came after that. Save again when the node votes, also for itself, and report the loaded vote at the start.
  forgets-its-log:
    when: '"the log survives a crash"'
    hint: The leader counts a follower's copy as safe. Save the log after each change, on leaders too, and report all of it at the start.
  commits-an-old-term:
    when: "committed by counting"
    hint: The leader found an entry of an older term on a majority. Before it commits an index, it must look at that entry's term.

end: |
  You have written Raft. It never has two leaders in a term, and loses no committed entry, despite cuts, crashes and a bad network.
  In a terminal, this lab also runs it as real processes, with `--bench local`. Lab 23 continues your code with retries and snapshots.
