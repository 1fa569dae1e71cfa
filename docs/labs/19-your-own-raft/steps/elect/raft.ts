/**
 * Your Raft. This file runs on every node. The names are those of
 * Figure 2 of the paper; change whatever you like.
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
/** An entry of a leader's own has the command `null` (§8). */
type Entry = {
  term: number;
  command: { src: string; body: Body } | null;
};

type RequestVote = { term: number };
type VoteResult = { term: number; voteGranted: boolean };
type AppendEntries = { term: number };
type AppendResult = { term: number };

export default function raft(node: Node): Handlers {
  const others = node.ids.filter((id) => id !== node.id);
  const majority = Math.floor(node.ids.length / 2) + 1;

  let currentTerm = 0;
  let votedFor: string | null = null;
  /** Indexes start at 1, so the entry with index i is log[i - 1]. */
  let log: Entry[] = [];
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

  const report = (body: Body) => node.send("bench", body);

  // Change the state only with these four functions: then the bench
  // sees each change.

  function become(newRole: Role, term: number): void {
    if (term > currentTerm) {
      currentTerm = term;
      votedFor = null;
    }
    role = newRole;
    report({ type: "raft_role", role, term });
  }

  function voteFor(candidate: string): void {
    votedFor = candidate;
    report({ type: "raft_vote", term: currentTerm, for: candidate });
  }

  /** Replaces everything from index `from` on. */
  function writeLog(from: number, entries: Entry[]): void {
    log = [...log.slice(0, from - 1), ...entries];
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
    for (const other of others) {
      node.send(other, { type: "request_vote", term: currentTerm });
    }
    votes.clear();
    countVote(node.id);
  }

  function onRequestVote(
    { term }: RequestVote,
    { src }: Request,
  ): void {
    observeTerm(term);
    const isVoteFree = votedFor === null || votedFor === src;
    const voteGranted = term === currentTerm && isVoteFree;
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
    replicate();
  }

  // Heartbeats, which will carry the entries in stage 2 (§5.3)

  function replicate(): void {
    for (const other of others) {
      node.send(other, { type: "append_entries", term: currentTerm });
    }
    timer?.cancel();
    timer = node.after(heartbeatMs, replicate);
  }

  function onAppendEntries(
    { term }: AppendEntries,
    { src }: Request,
  ): void {
    observeTerm(term);
    if (term === currentTerm) {
      if (role === "candidate") become("follower", currentTerm);
      resetElectionTimer();
    }
    node.send(src, { type: "append_result", term: currentTerm });
  }

  function onAppendResult({ term }: AppendResult): void {
    observeTerm(term);
  }

  /**
   * Stage 2 begins here. The second parameter of a handler has the
   * sender: `(body, { src })`.
   */
  function onClientRequest(): void {
    throw new Refusal(
      errorCodes.temporarilyUnavailable,
      `${node.id} is not the leader`,
    );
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
