/**
 * Raft, as in Figure 2 of the paper and with its names, for a store of
 * keys and values. "§" marks a section of the paper.
 */

import {
  type Body,
  errorCodes,
  type Handlers,
  type Node,
  Refusal,
  type Request,
  type Timer,
} from "adrift-raft/node";

/** An election timeout is between this and twice this. */
const electionTimeoutMs = 300;
const heartbeatMs = 100;

type Role = "follower" | "candidate" | "leader";
type Command = { src: string; body: Body };
/** An entry of a leader's own has the command `null` (§8). */
type Entry = { term: number; command: Command | null };
type Saved = {
  currentTerm: number;
  votedFor: string | null;
  log: Entry[];
};
/**
 * What a leader knows of a follower's log: the next entry to send, and
 * the last one that is known to match.
 */
type Progress = { nextIndex: number; matchIndex: number };

type RequestVote = {
  term: number;
  lastLogIndex: number;
  lastLogTerm: number;
};
type VoteResult = { term: number; voteGranted: boolean };
type AppendEntries = {
  term: number;
  prevLogIndex: number;
  prevLogTerm: number;
  entries: Entry[];
  leaderCommit: number;
};
/**
 * Results can be late or repeated, so `index` says what they refer to:
 * the last entry that matches, or that may match.
 */
type AppendResult = { term: number; success: boolean; index: number };

export default function raft(node: Node): Handlers {
  const others = node.ids.filter((id) => id !== node.id);
  const majority = Math.floor(node.ids.length / 2) + 1;

  // Persistent state. Indexes start at 1, so the entry with index i is
  // log[i - 1].
  const saved = node.saved as Saved | null;
  let currentTerm = saved?.currentTerm ?? 0;
  let votedFor = saved?.votedFor ?? null;
  let log = saved?.log ?? [];

  // Volatile state. After a restart, the store is rebuilt from the log
  // as the commit index rises again.
  let role: Role = "follower";
  let commitIndex = 0;
  const store = new Map<unknown, unknown>();
  /**
   * The election timer or, on a leader, the timer of the next
   * heartbeat.
   */
  let timer: Timer | null = null;
  /**
   * The nodes that voted for this candidate. Emptied for each election.
   */
  const votes = new Set<string>();
  /** By follower. Set anew whenever this node becomes leader. */
  const followers = new Map<string, Progress>();

  const termAt = (index: number) => log[index - 1]?.term ?? 0;
  const report = (body: Body) => node.send("bench", body);

  // Only the next four functions change the state, so that no change
  // goes unsaved or unreported.

  function become(newRole: Role, term: number): void {
    if (term > currentTerm) {
      currentTerm = term;
      votedFor = null;
      save();
    }
    role = newRole;
    report({ type: "raft_role", role, term });
  }

  function voteFor(candidate: string): void {
    votedFor = candidate;
    save();
    report({ type: "raft_vote", term: currentTerm, for: candidate });
  }

  /** Replaces everything from index `from` on. */
  function writeLog(from: number, entries: Entry[]): void {
    log = [...log.slice(0, from - 1), ...entries];
    save();
    report({ type: "raft_log", from, entries });
  }

  /**
   * Applies the entries up to `index`. The leader that received a
   * request answers it.
   */
  function commit(index: number): void {
    if (index <= commitIndex) return;
    report({ type: "raft_commit", index });
    for (const { term, command } of log.slice(commitIndex, index)) {
      if (command === null) continue;
      const answer = execute(store, command.body);
      if (role === "leader" && term === currentTerm) {
        node.reply({ ...command, dest: node.id }, answer);
      }
    }
    commitIndex = index;
  }

  function save(): void {
    node.save({ currentTerm, votedFor, log });
  }

  /**
   * §5.1: any message with a newer term makes its receiver a follower.
   */
  function observeTerm(term: number): void {
    if (term <= currentTerm) return;
    if (role === "leader") resetElectionTimer();
    become("follower", term);
  }

  // Elections (§5.2)

  function resetElectionTimer(): void {
    timer?.cancel();
    timer = node.after(
      electionTimeoutMs * (1 + node.random()),
      startElection,
    );
  }

  function startElection(): void {
    become("candidate", currentTerm + 1);
    voteFor(node.id);
    resetElectionTimer();
    const request: RequestVote = {
      term: currentTerm,
      lastLogIndex: log.length,
      lastLogTerm: termAt(log.length),
    };
    for (const other of others) {
      node.send(other, { type: "request_vote", ...request });
    }
    votes.clear();
    countVote(node.id);
  }

  function onRequestVote(
    { term, lastLogIndex, lastLogTerm }: RequestVote,
    { src }: Request,
  ): void {
    observeTerm(term);
    const isVoteFree = votedFor === null || votedFor === src;
    // §5.4.1: a majority has each committed entry, so a candidate
    // without it cannot win.
    const ownLastTerm = termAt(log.length);
    const isUpToDate =
      lastLogTerm > ownLastTerm ||
      (lastLogTerm === ownLastTerm && lastLogIndex >= log.length);
    const voteGranted =
      term === currentTerm && isVoteFree && isUpToDate;
    if (voteGranted) {
      voteFor(src);
      resetElectionTimer();
    }
    node.send(src, {
      type: "vote_result",
      term: currentTerm,
      voteGranted,
    });
  }

  function onVoteResult(
    { term, voteGranted }: VoteResult,
    { src }: Request,
  ): void {
    observeTerm(term);
    if (role === "candidate" && term === currentTerm && voteGranted) {
      countVote(src);
    }
  }

  function countVote(voter: string): void {
    votes.add(voter);
    if (votes.size < majority) return;
    become("leader", currentTerm);
    for (const other of others) {
      followers.set(other, {
        nextIndex: log.length + 1,
        matchIndex: 0,
      });
    }
    replicate();
  }

  // Replication (§5.3)

  /**
   * Reads go through the log too: this node may have been replaced as
   * leader without having noticed.
   */
  function onClientRequest(body: Body, { src }: Request): void {
    if (role !== "leader") {
      throw new Refusal(
        errorCodes.temporarilyUnavailable,
        `${node.id} is not the leader`,
      );
    }
    writeLog(log.length + 1, [
      { term: currentTerm, command: { src, body } },
    ]);
    replicate();
    advanceCommitIndex();
  }

  /**
   * Sends each follower the entries that it lacks. Without any, the
   * message is a heartbeat.
   */
  function replicate(): void {
    for (const [id, follower] of followers) sendEntries(id, follower);
    timer?.cancel();
    timer = node.after(heartbeatMs, replicate);
  }

  function sendEntries(to: string, { nextIndex }: Progress): void {
    const prevLogIndex = nextIndex - 1;
    const request: AppendEntries = {
      term: currentTerm,
      prevLogIndex,
      prevLogTerm: termAt(prevLogIndex),
      entries: log.slice(prevLogIndex),
      leaderCommit: commitIndex,
    };
    node.send(to, { type: "append_entries", ...request });
  }

  function onAppendEntries(
    request: AppendEntries,
    { src }: Request,
  ): void {
    observeTerm(request.term);
    const isFromLeader = request.term === currentTerm;
    if (isFromLeader) {
      if (role === "candidate") become("follower", currentTerm);
      resetElectionTimer();
    }
    const result = isFromLeader
      ? appendEntries(request)
      : { success: false, index: log.length };
    node.send(src, {
      type: "append_result",
      term: currentTerm,
      ...result,
    });
  }

  function appendEntries({
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
  }: AppendEntries) {
    if (termAt(prevLogIndex) !== prevLogTerm) {
      return {
        success: false,
        index: Math.min(prevLogIndex - 1, log.length),
      };
    }
    // Only a conflict removes entries. A late message has fewer entries
    // than the log, and must not shorten it.
    const firstNew = entries.findIndex(
      ({ term }, offset) => term !== termAt(prevLogIndex + 1 + offset),
    );
    if (firstNew !== -1) {
      writeLog(prevLogIndex + 1 + firstNew, entries.slice(firstNew));
    }
    // Beyond this index, the log may still differ from the leader's.
    const lastNewIndex = prevLogIndex + entries.length;
    commit(Math.min(leaderCommit, lastNewIndex));
    return { success: true, index: lastNewIndex };
  }

  function onAppendResult(
    { term, success, index }: AppendResult,
    { src }: Request,
  ): void {
    observeTerm(term);
    const follower = followers.get(src);
    if (
      role !== "leader" ||
      term !== currentTerm ||
      follower === undefined
    ) {
      return;
    }
    if (success) {
      follower.matchIndex = Math.max(follower.matchIndex, index);
      follower.nextIndex = follower.matchIndex + 1;
      advanceCommitIndex();
    } else if (index + 1 < follower.nextIndex) {
      follower.nextIndex = index + 1;
      sendEntries(src, follower);
    }
  }

  function advanceCommitIndex(): void {
    const matchIndexes = [
      log.length,
      ...[...followers.values()].map(({ matchIndex }) => matchIndex),
    ];
    const onMajority =
      matchIndexes.sort((a, b) => b - a)[majority - 1] ?? 0;
    // §5.4.2, Figure 8: an entry of an older term can be replaced even
    // if a majority has it.
    if (termAt(onMajority) === currentTerm) commit(onMajority);
  }

  // Each start, also after a crash

  report({ type: "raft_role", role, term: currentTerm });
  if (votedFor !== null) {
    report({ type: "raft_vote", term: currentTerm, for: votedFor });
  }
  report({ type: "raft_log", from: 1, entries: log });
  resetElectionTimer();

  return {
    request_vote: onRequestVote,
    vote_result: onVoteResult,
    append_entries: onAppendEntries,
    append_result: onAppendResult,
    read: onClientRequest,
    write: onClientRequest,
    cas: onClientRequest,
  };
}

/**
 * The state machine: executes a client's request, and returns the
 * answer.
 */
function execute(
  store: Map<unknown, unknown>,
  { type, key, value, from, to }: Body,
): Body {
  if (type === "write") {
    store.set(key, value);
    return {};
  }
  if (!store.has(key)) {
    return new Refusal(
      errorCodes.keyDoesNotExist,
      `${key} has no value`,
    ).body;
  }
  if (type === "read") return { value: store.get(key) };
  if (store.get(key) !== from) {
    return new Refusal(
      errorCodes.preconditionFailed,
      `${key} is not ${from}`,
    ).body;
  }
  store.set(key, to);
  return {};
}
