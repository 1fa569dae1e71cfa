/** Chooses the card from which a cluster continues. */

import { settledIdOf } from "../cluster-identity.ts";
import { isQuorum } from "../raft/configuration.ts";
import { type Configuration, type MemberId, rules as raftRules } from "../raft/index.ts";
import type { InspectedCard, UsedCard } from "./read-directory.ts";
import { type RestoreRules, restoreRules } from "./rules.ts";

/** The result of the choice. */
export type Survivors =
  /** `cards`: those of the best one's cluster. A damaged one among them may still have partitions. */
  | { readonly kind: "chosen"; readonly best: UsedCard; readonly cards: readonly InspectedCard[] }
  | { readonly kind: "none" }
  /** The cards belong to several foundings, whose logs cannot be compared. The operator must name one. */
  | { readonly kind: "ambiguous" };

/** Finds the best card; with `from`, the best of the founding to which the card of that name belongs. */
export function chooseSurvivor(
  all: readonly InspectedCard[],
  from?: string,
  rules: RestoreRules = restoreRules,
): Survivors {
  const used = all.filter((card) => card.kind === "used");
  const named = used.find(({ name }) => name === from);
  const rivals = from === undefined ? used : used.filter((card) => named !== undefined && isSameFounding(card, named));
  const [best] = rivals.toSorted((one, other) => rules.compareLogs(other, one));
  if (best === undefined) return { kind: "none" };
  if (!rivals.every((one) => rivals.every((other) => isSameFounding(one, other)))) return { kind: "ambiguous" };
  const damaged = all.filter((card) => card.kind === "damaged" && card.boot?.cluster === best.boot.cluster);
  return { kind: "chosen", best, cards: [...rivals, ...damaged] };
}

/** Whether these members can elect a leader, so that their cluster needs no recovery. */
export function hasMajority(configuration: Configuration, members: readonly MemberId[]): boolean {
  return isQuorum(configuration, raftRules, (voter) => members.includes(voter));
}

function isSameFounding(one: UsedCard, other: UsedCard): boolean {
  if (one.boot.cluster !== other.boot.cluster) return false;
  if (one.founding?.id === other.founding?.id) return true;
  // Only a cluster that is older than its identity has cards without it.
  const both = [one.founding, other.founding];
  return both.some((each) => settledIdOf(each) === null) && both.every((each) => each === null || each.isInherited);
}
