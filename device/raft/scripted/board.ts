/** A board of a scripted cluster: a core, and the host around it. */

import type { PartToSend, RaftEvent, ReadResult } from "../effects.ts";
import type { Raft } from "../raft.ts";
import type { Entry, MemberId, SnapshotPart } from "../types.ts";
import type { MemoryDisk } from "./memory-disk.ts";

/** One board of the cluster. */
export type Board = {
  readonly id: MemberId;
  raft: Raft;
  /** Its own clock, in microseconds. */
  now: number;
  running: boolean;
  isSlow: boolean;
  readonly disk: MemoryDisk;
  /** Its state machine: the commands that it applied, in order. */
  state: string[];
  /** The received part of an incoming snapshot. */
  incoming: string;
  /** The states that it is sending as snapshots, by receiver and index. */
  readonly outgoing: Map<string, string>;
  /** Every entry that it ever applied, also before restarts, for checks. */
  readonly applied: Entry[];
  readonly reads: ReadResult[];
  readonly events: RaftEvent[];
};

/** Creates a running board at time 0. */
export function createBoard(raft: Raft, disk: MemoryDisk, isSlow: boolean): Board {
  return {
    id: raft.id,
    raft,
    now: 0,
    running: true,
    isSlow,
    disk,
    state: disk.state,
    incoming: "",
    outgoing: new Map(),
    applied: [],
    reads: [],
    events: [],
  };
}

/** Adds the data to a part of a snapshot; `null` if it is beyond the last part. */
export function withData(board: Board, message: PartToSend, partBytes = Number.POSITIVE_INFINITY): SnapshotPart | null {
  const { to, snapshotIndex, part } = message;
  const name = `${to} ${snapshotIndex}`;
  const state = board.outgoing.get(name) ?? board.state.join(";");
  board.outgoing.set(name, state);
  const start = part === 0 ? 0 : part * partBytes;
  if (part > 0 && start >= state.length) return null;
  const end = start + partBytes;
  return { ...message, data: state.slice(start, end), isLast: end >= state.length };
}
