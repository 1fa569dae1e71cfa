/** The rules of Figure 2 of the Raft paper, as advice for a learner who has probably broken one. */

/**
 * Each begins with the part of the paper in which the rule stands. Reports do not show whether the sender or the receiver
 * of a message was wrong, so a rule about an exchange names both.
 */
export const rules = {
  oneVote:
    "RequestVote, rule 2: grant a vote only if votedFor is empty or this candidate. A candidate votes for itself, and votedFor is emptied only when the term rises.",
  upToDate:
    "RequestVote, rule 2: grant a vote only if the candidate's log is at least as up to date as yours. Compare the terms of the last entries first, and the lengths only if those are equal.",
  countVotes:
    "Candidates: lead only with the votes of more than half of all nodes. Count each voter once, only for the current term, and start again in each election. Report every vote, also a node's own.",
  laterTerm:
    "All servers: take over the term of a message only if it is higher, and become a follower then. Reject requests of a lower term. Report raft_role whenever the role or the term changes.",
  consistency:
    "AppendEntries, on either side. The leader sends the entries right after prevLogIndex. The follower rejects a lower term or another prevLogTerm, and puts each entry at its index, also if it arrives twice. Report each change of the log, on leaders too.",
  conflict:
    "AppendEntries, rules 1 and 3: reject a lower term, and delete entries only from the first one that conflicts with a new one. A late or repeated message must not shorten the log.",
  appendOnly:
    "All servers: a leader that sees a higher term becomes a follower before it accepts entries, and it rejects those of a lower term.",
  followerCommit:
    "AppendEntries, on either side. The leader sends its commitIndex as leaderCommit. The follower rejects unless it has prevLogTerm at prevLogIndex. Only then does it commit up to leaderCommit or the last new entry, whichever is less: later entries may be stale. Report each change of the log, on leaders too.",
  leaderCommit:
    "AppendEntries, on either side. The follower confirms only entries that it has stored. The leader commits by a majority of matchIndex, which starts at 0 in each term and rises only to what was confirmed in it. Report each change of the log, on followers too.",
  ownTerm:
    "Leaders: commit an index by counting only if its entry has the current term. Older entries are committed with it. Figure 8 shows how they are lost otherwise.",
  apply:
    "All servers: send each committed entry on the apply channel once, in order, and from a single goroutine. After a snapshot, on that channel or in the persister at a start, the next entry is the one that follows it.",
  sameEntries:
    "Leaders: commit by a majority of matchIndex, and only an entry of the current term. Followers: commit only entries that match the leader's. Voters: refuse a candidate whose log is behind. All servers: save the term, the vote and the log before you answer.",
  persist:
    "Persistent state: save currentTerm, votedFor and the log before you answer a message. After a restart, load them and report the role, the vote and the whole log.",
  answer:
    "Leaders: answer a client only after its entry is committed and applied, and only if the entry at that index is still its own. Apply committed entries in order. Report each entry in raft_log, with the client's request as its command.",
  refuse:
    "Leaders: refuse a request only before it is in a log. After that, a later leader may commit it, also if you have stepped down or removed it from your own log. Send no answer then, or the error 0, which leaves the outcome open.",
  read: "Leaders: answer from the committed log. For a read too, a leader must know that no other has replaced it, and that it has applied all committed entries: send reads through the log (§8).",
  report: 'After each start, and whenever the role or the term changes, send {"type":"raft_role",…} to "bench".',
  elect:
    "Candidates: when the election timeout ends, raise the term, vote for yourself and ask all others. Draw a new random timeout each time. All servers: a higher term empties votedFor and makes you a follower. Report each new role or term.",
  win: "Candidates: become leader with the votes of a majority. Voters: send the candidate each vote that you grant. Report each new role or term.",
  timer:
    "Followers: start an election when the election timeout ends without a heartbeat or a granted vote. A leader that steps down is a follower again, so stop its heartbeats and start its election timer, whichever message deposed it. Report each new role or term.",
  keepTimer:
    "Followers: restart the election timer for each AppendEntries of the current leader, also if the logs do not match, and for a vote that you grant. Let it run on when you refuse a vote, reject a message of a lower term, or get a client's request.",
  stay: "Leaders: send heartbeats well within the election timeout. Followers: restart the election timer at each AppendEntries of the current leader. All servers: become a follower when you see a higher term, or a leader of your own. Report each new role or term.",
  yield:
    "Candidates: become a follower at an AppendEntries whose term is at least your own, not only at a higher one. Then restart the election timer, accept the entries, and report the new role.",
  replicate:
    "Leaders: send each follower the entries from its nextIndex on, again and again until they are acknowledged. After a rejection, lower nextIndex. Followers: raise commitIndex with leaderCommit, and report it.",
  once: "Clients (§8): for each client, the state machine keeps the msg_id of its latest request, and the answer. Look there when you apply an entry, on every node, and execute only a higher msg_id. This table is part of each snapshot.",
  answerAgain:
    "Clients (§8): answer a repeated request too, with its first answer. If its entry is from an earlier term, it is committed only with an entry of the leader's own term.",
  skip: "Log replication (§5.3): let a refusal say where the follower's log ends, or where its conflicting term begins, and move nextIndex there in one step. Send many entries in one message.",
  compact:
    "Log compaction (§7): every node replaces its applied entries by a snapshot, reports raft_snapshot, and saves only the snapshot and the entries after it. Keep one answer for each client, not one for each request.",
  snapshot:
    "Log compaction (§7, Figure 13): a snapshot has the store and the clients' answers after a committed entry, with that entry's index and term. Save it with the log, and load it at a start. Send it to a follower that needs entries from it. Ignore one that has nothing new, and keep the entries after one that matches your log.",
} as const;
