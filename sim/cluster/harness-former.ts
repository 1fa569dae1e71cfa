/** The options of `simulate` and the members of its world under the names of earlier releases. */

import type { SessionRules } from "../../device/machine/sessions.ts";
import type { TreeRules } from "../../device/machine/tree/index.ts";
import { rules } from "../../device/raft/index.ts";
import type { Message, RaftEvent, Rules } from "../../device/raft/published/index.ts";
import type { JoinRequest } from "../../device/transport/protocol.ts";
import { type Laws, lawful } from "../laws.ts";
import { type CoordinationRules, withTreeRules } from "../services/coordination/rules.ts";
import type { CurrentOptions } from "./harness-settings.ts";
import { World } from "./world.ts";
import type { WorldEvent } from "./world-settings.ts";

/** Options for a simulated bench. All are optional. @interface */
export type SimulateOptions = Omit<CurrentOptions, "raft" | "replica" | "laws"> & {
  /** Settings of Raft. Default: the timers of the bench. */
  readonly raft?: CurrentOptions["raft"] & {
    /** @deprecated Use `replica.snapshotPartBytes`. */
    readonly snapshotChunkBytes?: number;
    /** @deprecated It has no effect: boards receive snapshots of any size. */
    readonly snapshotBytesMax?: number;
  };
  /** Other settings of a board: snapshots, sessions, the reaction to a damaged disk. */
  readonly replica?: CurrentOptions["replica"] & {
    /** Whether a leader promotes learners that have caught up. Default: `true`. @deprecated Use `demoteMember`. */
    readonly promoteLearners?: boolean;
  };
  /** The rules that boards follow. Default: the correct ones. */
  readonly laws?: GivenLaws | LawsWithTreeRules | FormerLaws;
  /** @deprecated Use `onEvent`. */
  readonly tell?: (event: FormerEvent) => void;
  /** @deprecated Use `onMessage`. */
  readonly overhear?: (message: Message | JoinRequest) => void;
};

/** Later releases add rules to these two sets. Missing ones are the correct ones. */
type GivenLaws = Omit<Laws, "memberRules" | "restoreRules"> & {
  readonly memberRules: Partial<Laws["memberRules"]>;
  readonly restoreRules?: Partial<NonNullable<Laws["restoreRules"]>>;
};

/** `machines` replaces `treeRules`. The other two never had an effect, since these boards have no gateways. @deprecated Use `Laws`. */
type LawsWithTreeRules = Omit<GivenLaws, "machines"> &
  CoordinationRules & { readonly treeRules: (monotonicUs: () => number) => TreeRules };

/** The world of a simulated bench. */
export class BenchWorld extends World {
  /** @deprecated Use `services`. */
  readonly applications = this.services;
  /** @deprecated Use `services`. */
  readonly coordination = null;
}

/** Rules of consensus that keep no state, and rules of sessions. Missing rules are the correct ones. @deprecated Use `Laws`. */
type FormerLaws = {
  readonly rules: Partial<Rules>;
  readonly sessionRules: Partial<Omit<SessionRules, "snapshotSessions">> & { readonly snapshotSessions?: unknown };
};

type BoardEvent = Extract<WorldEvent, { kind: "board" }>;

/** Boards no longer emit `snapshotRefused`, but a listener may have a case for it. */
type FormerEvent =
  | Extract<WorldEvent, { kind: "fault" }>
  | (Omit<BoardEvent, "event"> & { readonly event: BoardEvent["event"] | RaftEvent });

/** Translates former options. If an option is given under both names, the current one applies. */
export function currentOptions(options: SimulateOptions): CurrentOptions {
  const { raft, replica, laws, tell, overhear, ...same } = options;
  const { snapshotChunkBytes, snapshotBytesMax: _, ...currentRaft } = raft ?? {};
  const { promoteLearners = true, ...currentReplica } = replica ?? {};
  const given = currentLaws(laws ?? lawful);
  return {
    ...(tell && { onEvent: (event) => (event.kind === "board" || event.kind === "fault") && tell(event) }),
    ...(overhear && { onMessage: (message) => ("term" in message || message.type === "join") && overhear(message) }),
    ...same,
    raft: currentRaft,
    replica: {
      ...(snapshotChunkBytes === undefined ? {} : { snapshotPartBytes: snapshotChunkBytes }),
      ...currentReplica,
    },
    laws: promoteLearners ? given : { ...given, memberRules: { ...given.memberRules, mayPromote: () => false } },
  };
}

function currentLaws(laws: NonNullable<SimulateOptions["laws"]>): Laws {
  if ("treeRules" in laws) return completed({ ...laws, machines: withTreeRules(laws.treeRules).machines });
  if ("memberRules" in laws) return completed(laws);
  // The former rule for snapshots returned a format that is no longer written.
  const { snapshotSessions } = lawful.sessionRules;
  return {
    ...lawful,
    rules: () => ({ ...rules, ...laws.rules }),
    sessionRules: { ...lawful.sessionRules, ...laws.sessionRules, snapshotSessions },
  };
}

/** These benches restore nothing, so they need no rules for that. */
function completed({ restoreRules: _, ...laws }: GivenLaws): Laws {
  return { ...laws, memberRules: { ...lawful.memberRules, ...laws.memberRules } };
}
