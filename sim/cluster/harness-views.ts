/** The observable state of a simulated bench: logs, agreement, members, and a summary as text. */

import type { Json } from "../../device/json.ts";
import { hasSameItems } from "../../device/lists.ts";
import { decodeCommand } from "../../device/machine/log-command.ts";
import type { Entry } from "../../device/raft/index.ts";
import { stateOf } from "../checks/machine-state.ts";
import type { SimBoard } from "./sim-board.ts";
import type { World } from "./world.ts";

/** One entry of a board's log. */
export type LoggedEntry = {
  readonly index: number;
  readonly term: number;
  /** Whether it is committed, as far as this board knows. */
  readonly committed: boolean;
  /**
   * A client's command, the opening of a client's session, the leader's own command for a machine, a change of members,
   * or the empty entry with which each leader begins.
   */
  readonly kind: "command" | "session" | "upkeep" | "configuration" | "empty";
  /** A client's command, such as `{ op: "write", key: "x", value: 1 }`; otherwise `null`. */
  readonly command: Json;
};

/** The entries of a board's log after its snapshot; empty while its process does not run. */
export function logOf(board: SimBoard): readonly LoggedEntry[] {
  const raft = board.replica?.raft;
  if (raft === undefined || raft === null) return [];
  const entries: LoggedEntry[] = [];
  for (let index = raft.snapshotIndex + 1; index <= raft.lastIndex; index += 1) {
    const entry = raft.entryAt(index);
    if (entry !== null) entries.push(logged(entry, index <= raft.commitIndex));
  }
  return entries;
}

function logged(entry: Entry, committed: boolean): LoggedEntry {
  const { index, term, kind } = entry;
  if (kind !== "command") return { index, term, committed, kind, command: null };
  const decoded = decodeCommand(entry.data);
  return decoded === null || decoded.kind === "register"
    ? { index, term, committed, kind: "session", command: null }
    : { index, term, committed, kind: decoded.kind, command: decoded.command };
}

/** Whether these boards' logs end at the same entry, are fully applied, and gave the same state, byte for byte. */
export function agree(boards: readonly SimBoard[]): boolean {
  const [first] = boards.map(({ replica }) => replica);
  const end = first?.raft?.lastIndex;
  const haveSameLog = boards.every(({ replica }) => {
    const raft = replica?.raft;
    return raft?.lastIndex === end && raft?.appliedIndex === end && raft?.lastTerm === first?.raft?.lastTerm;
  });
  if (end === undefined || !haveSameLog) return false;
  const states = boards.map(({ replica }) => (replica?.machines ? stateOf(replica.machines) : null));
  return states.every((state) => state !== null && state === states[0]);
}

/** Whether the committed configuration has exactly these voters and learners, each under its present identity. */
export function areMembers(world: World, voters: readonly string[], learners: readonly string[]): boolean {
  const raft = world.leader?.replica?.raft;
  if (raft === undefined || raft === null || raft.configurationIndex > raft.commitIndex) return false;
  const membersOf = (boards: readonly string[]): readonly string[] =>
    boards.map((name) => world.invariants.memberOf(world.board(name)));
  const { configuration } = raft;
  return (
    configuration.votersOutgoing.length === 0 &&
    hasSameItems(configuration.voters, membersOf(voters)) &&
    hasSameItems(configuration.learners, membersOf(learners))
  );
}

/** Whether a leader has committed an entry of its term and all boards and clients are connected to their brokers. */
export function isReady(world: World): boolean {
  const raft = world.leader?.replica?.raft;
  if (raft === undefined || raft === null || raft.termAt(raft.commitIndex) !== raft.term) return false;
  const { boards, clients, bench, network } = world;
  const inboxes = new Set(bench.boards.map(({ inbox }) => inbox));
  return bench.brokers.every(({ name }, broker) => {
    const isConnected = (endpoint: number): boolean => network.isConnected(endpoint, broker);
    const hasBoards = !inboxes.has(name) || boards.every((_, board) => isConnected(board));
    return hasBoards && clients.every((_, client) => isConnected(boards.length + client));
  });
}

/** A short description of each board, for error messages. */
export function describe(world: World): string {
  return world.boards
    .map((board) => {
      const { status } = board;
      if (status === null) return `${board.name} is ${board.state}`;
      const { role, term, leader, commitIndex, appliedIndex, lastIndex } = status;
      const state = board.state === "running" ? "" : `${board.state}, `;
      const follows = role === "leader" || leader === null ? "" : ` of ${leader}`;
      return `${board.name}: ${state}${role}${follows} in term ${term}, log to ${lastIndex}, committed ${commitIndex}, applied ${appliedIndex}`;
    })
    .join("; ");
}
