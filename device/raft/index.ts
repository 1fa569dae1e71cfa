/** The public API of the consensus core. */

export { isJoint, isMember, isVoter, membersOf, simpleConfiguration, type Target } from "./configuration.ts";
export type {
  Effects,
  PartToSend,
  RaftEvent,
  ReadId,
  ReadResult,
  Save,
  Tally,
} from "./effects.ts";
export { InvariantViolation, LostEntries } from "./invariant.ts";
export { acknowledgementOf, confirmedRoundOf, entriesOf, replicationOf, startedRoundOf } from "./messages.ts";
export {
  assertOptions,
  defaultRaftOptions,
  type RaftOptions,
  type ReplicationKind,
  replicationKinds,
} from "./options.ts";
export type { Pending } from "./pending.ts";
export { type FollowerStatus, type Proposed, Raft, type RaftSettings } from "./raft.ts";
export { type Rules, rules } from "./rules.ts";
export type * from "./types.ts";
