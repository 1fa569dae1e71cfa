/** The core's types, widened for hosts with whole snapshots. */

import type * as core from "../index.ts";

/**
 * The type of a field that only one kind of host uses. That kind reads it without a check, and the other kind builds the
 * object without it. No other type allows both.
 */
export type Unchecked =
  // biome-ignore lint/suspicious/noExplicitAny: see above
  any;

/** `T`, in which the fields `Names` may be missing. */
export type Loose<T, Names extends string> = Omit<T, Names> & { readonly [Name in Names]?: Unchecked };

type With<T, Fields> = Omit<T, keyof Fields> & Readonly<Fields>;

/** The members of the cluster (§4). `pinned`, a list of boards, is empty by default. */
export type Configuration = Loose<core.Configuration, "pinned">;

/** An entry of the replicated log. */
export type Entry =
  | Exclude<core.Entry, { kind: "configuration" }>
  | With<Extract<core.Entry, { kind: "configuration" }>, { configuration: Configuration }>;

/** A snapshot (§5.1). Only a whole snapshot has `data`, the state as ASCII text. */
export type Snapshot = Loose<With<core.Snapshot, { configuration: Configuration }>, "data">;

/** A snapshot with the state in it. */
export type WholeSnapshot = core.Snapshot & { readonly data: string };

/** AppendEntries (Figure 2, §3.5). */
export type Append = With<core.Append, { entries: readonly Entry[] }>;

/** A piece of a snapshot. A part has `part` and `isLast`; a chunk of a whole snapshot has `offset` and `size`, in bytes. */
export type SnapshotPart = Loose<
  With<core.SnapshotPart, { configuration: Configuration }>,
  "part" | "isLast" | "offset" | "size"
>;

/** A piece of a whole snapshot. */
export type SnapshotChunk = SnapshotPart;

/** The reply to a part has `part` and `heldParts`. The reply to a chunk has `offset`, the bytes that the follower holds. */
export type SnapshotReply = Loose<core.SnapshotReply, "part" | "heldParts" | "offset">;

/** All consensus messages between boards. */
export type Message =
  Exclude<core.Message, core.Append | core.SnapshotPart | core.SnapshotReply> | Append | SnapshotPart | SnapshotReply;

/** A message that the core returns. */
export type SentMessage =
  | Exclude<core.Message, core.SnapshotPart | core.SnapshotReply>
  | Loose<core.SnapshotPart, "offset" | "size">
  | Loose<core.SnapshotReply, "offset">;

/** Events for logs, screens and checks. `snapshotRefused`: a whole snapshot is larger than `snapshotBytesMax`. */
export type RaftEvent =
  core.RaftEvent | { readonly type: "snapshotRefused"; readonly index: core.LogIndex; readonly sizeBytes: number };

/** State to write to disk. The snapshot has `data` only if the leader sent it whole. */
export type Save = With<core.Save, { snapshot: WholeSnapshot | null }>;

/** The effects of one drain. `restore` has `data` only if the leader sent the snapshot whole. */
export type Effects = With<
  core.Effects,
  {
    save: Save | null;
    send: readonly SentMessage[];
    held: readonly SentMessage[];
    restore: WholeSnapshot | null;
    events: readonly RaftEvent[];
  }
>;
