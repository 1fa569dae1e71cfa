/** The replaceable rules of a board. A mutant replaces one of them. */

import { type GatewayRules, gatewayRules } from "../device/gateway/zookeeper/index.ts";
import type { SessionRules } from "../device/machine/sessions.ts";
import { type TreeRules, treeRules } from "../device/machine/tree/index.ts";
import type { Rules } from "../device/raft/index.ts";
import type { MemberRules } from "../device/replica/members.ts";
import { correctRules } from "../device/replica/settings.ts";
import type { UpkeepRules } from "../device/replica/upkeep.ts";
import { type ResourceRules, resourceRules } from "./services/coordination/locks.ts";

/** A set of rules; `lawful` is the correct one. */
export type Laws = {
  /**
   * Creates the rules of consensus (`device/raft/rules.ts`) at each start of a board, because a mutant may keep state.
   */
  readonly rules: () => Rules;
  /** The rules of client sessions (`device/machine/sessions.ts`). */
  readonly sessionRules: SessionRules;
  /** The rules of membership (`device/replica/members.ts`). */
  readonly memberRules: MemberRules;
  /** The leader's rules for the timeouts of sessions (`device/replica/upkeep.ts`). */
  readonly upkeepRules: UpkeepRules;
  /** Creates the rules of the tree at each start of a board, since a mutant may use the board's clock. */
  readonly treeRules: (monotonicUs: () => number) => TreeRules;
  /** The rules of the boards' ports (`device/gateway/zookeeper/rules.ts`). */
  readonly gatewayRules: GatewayRules;
  /** The rules of resources that a lock protects. */
  readonly resourceRules: ResourceRules;
};

/** A set of rules with one broken. */
export type Mutant = {
  readonly name: string;
  /** The section of the dissertation whose rule it breaks, or the part of the coordination service. */
  readonly section: string;
  /** The consequence, in one sentence. */
  readonly consequence: string;
  readonly laws: Laws;
  /** Whether only worlds with the coordination service can catch it. */
  readonly needsCoordination?: true;
};

/** The correct rules. */
export const lawful: Laws = {
  ...correctRules,
  rules: () => correctRules.rules,
  treeRules: () => treeRules,
  gatewayRules,
  resourceRules,
};

/**
 * The same rules for boards that overwrite committed entries when their leader demands it. Normally a board stops
 * instead, and clients never see the consequence of a mutant.
 */
export function unprotected(laws: Laws): Laws {
  return { ...laws, rules: () => ({ ...laws.rules(), mayOverwrite: () => true }) };
}
