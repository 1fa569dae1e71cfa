/** A schedule: the settings of some cores, and the inputs that they get, one step after another. */

import type { MemberId, RaftOptions } from "../../device/raft/index.ts";

/** Plain data, so that a schedule can be stored. Any steps may be left out, and the rest is still a schedule. */
export type Schedule = { readonly setup: Setup; readonly steps: readonly Step[] };

/** The boards of a schedule. */
export type Setup = {
  /** Determines the random numbers of the cores. */
  readonly seed: string;
  readonly boards: readonly MemberId[];
  /** The voters with which the cluster is created. Other boards take part once a change of members adds them. */
  readonly voters: readonly MemberId[];
  readonly options: RaftOptions;
  /** The number of parts of each snapshot. */
  readonly snapshotParts: number;
  readonly trial: HostileEndingName;
};

/** What a cluster must achieve after it has recovered from a schedule (`recovery.ts`). */
export const endingNames = ["transfer", "changeMembers", "isolate", "cutIncoming", "cutFollowers", "stall"] as const;

/** The name of an ending. */
export type HostileEndingName = (typeof endingNames)[number];

/** An input for one board. With `isBatched`, its effects are drained only with those of the board's next input. */
export type Step = Input & { readonly board: MemberId; readonly isBatched: boolean };

/** What a host can do to its core. An input that is impossible at its turn has no effect. */
export type Input =
  /** A message arrives: of all that `from` has sent to this board with this type, the last but `back`. */
  | { readonly kind: "deliver"; readonly from: MemberId; readonly type: string; readonly back: number }
  /** The board's clock advances, and it handles its deadlines. */
  | { readonly kind: "tick"; readonly us: number }
  /** The board's clock advances while it is paused. */
  | { readonly kind: "pause"; readonly us: number }
  /** The oldest pending saves become durable. */
  | { readonly kind: "flush"; readonly saves: number }
  /** The board loses its power and starts again. The first `records` of its pending saves have reached the disk. */
  | { readonly kind: "restart"; readonly records: number }
  | { readonly kind: "propose"; readonly bytes: number }
  | { readonly kind: "read" }
  | { readonly kind: "transfer"; readonly to: MemberId }
  | {
      readonly kind: "changeMembers";
      readonly voters: readonly MemberId[];
      readonly learners: readonly MemberId[];
      readonly autoLeave: boolean;
    }
  | { readonly kind: "leaveJoint" }
  /** The board compacts its log, and begins to write the snapshot. */
  | { readonly kind: "compact"; readonly trailing: number; readonly stateBytes: number }
  /** That snapshot becomes durable, if the saves before it are. */
  | { readonly kind: "storeSnapshot" }
  /** A hint, true or not, that the leader's process has ended. */
  | { readonly kind: "forgetLeader" }
  /** Clients wait at a follower: the leader sends it the commit index, and for a while no batches. */
  | { readonly kind: "expedite"; readonly to: MemberId };
