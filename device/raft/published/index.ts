/** `adrift-raft/raft`: the consensus core, with the names of all releases. Adrift itself imports `../index.ts`. */

export * from "../index.ts";
export { isJoint, isMember, isVoter, membersOf } from "./configuration.ts";
export { checkOptions, defaultRaftOptions, type RaftOptions, type Rules, rules } from "./options.ts";
export { Raft, type RaftSettings } from "./raft.ts";
export type {
  Append,
  Configuration,
  Effects,
  Entry,
  FollowerStatus,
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
