/** `adrift-raft/raft`: the consensus core, with whole snapshots besides those in parts. Adrift itself imports `../index.ts`. */

export * from "../index.ts";
export { isJoint, isMember, isVoter, membersOf } from "./configuration.ts";
export { checkOptions, defaultRaftOptions, type RaftOptions } from "./options.ts";
export { Raft, type RaftSettings } from "./raft.ts";
export type {
  Append,
  Configuration,
  Effects,
  Entry,
  Message,
  RaftEvent,
  Save,
  SentMessage,
  Snapshot,
  SnapshotChunk,
  SnapshotPart,
  SnapshotReply,
  WholeSnapshot,
} from "./types.ts";
