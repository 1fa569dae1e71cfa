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
} from "adrift-raft/node";

type Role = "follower" | "candidate" | "leader";
/** An entry of a leader's own has the command `null` (§8). */
type Entry = {
  term: number;
  command: { src: string; body: Body } | null;
};

export default function raft(node: Node): Handlers {
  let currentTerm = 0;
  let votedFor: string | null = null;
  /** Indexes start at 1, so the entry with index i is log[i - 1]. */
  let log: Entry[] = [];
  let role: Role = "follower";
  let commitIndex = 0;
  const store = new Map<unknown, unknown>();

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

  // Stage 1 begins here: node.after(ms, startElection) starts a timer.

  return {
    // Add a handler for each type of your own messages, such as
    // `request_vote`.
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
