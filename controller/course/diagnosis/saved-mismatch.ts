/** Compares what a learner's Raft has saved with what it has reported. Any format may be saved, so this is only a hint. */

import type { Json } from "../../../device/json.ts";
import { count } from "../../base/words.ts";

/** A node's reports since its start. `terms` are those of its whole log, including the part in a snapshot. */
type Reported = {
  readonly term: number;
  readonly votedFor: string | null;
  readonly terms: readonly number[];
  readonly hasSnapshot?: boolean;
};

/** The first difference in words. Compares only fields that have the names and types of the starting file. */
export function savedMismatch(saved: Json, reported: Reported): string | undefined {
  const { currentTerm, votedFor, log } = Object(saved);
  if (typeof currentTerm === "number" && currentTerm !== reported.term)
    return `Saved term ${currentTerm}, but reported term ${reported.term}.`;
  if ((votedFor === null || typeof votedFor === "string") && (votedFor || null) !== reported.votedFor)
    return `Saved ${voteText(votedFor)}, but reported ${voteText(reported.votedFor)}.`;
  const terms: readonly unknown[] | null = Array.isArray(log) ? log.map((entry) => entry?.term) : null;
  return terms?.every((term) => typeof term === "number") ? logMismatch(terms, reported) : undefined;
}

function voteText(candidate: string | null): string {
  return candidate ? `a vote for ${candidate}` : "no vote";
}

/** Ignores a dummy first entry. Compares from the end, since a snapshot may have replaced the beginning. */
export function logMismatch(
  savedTerms: readonly number[],
  { terms, hasSnapshot }: Pick<Reported, "terms" | "hasSnapshot">,
): string | undefined {
  const saved = savedTerms.filter((term) => term > 0);
  const { length } = terms.filter((term) => term > 0);
  if (saved.length > length || (saved.length < length && !hasSnapshot))
    return `Saved ${count(saved.length, "entry", "entries")}, but reported ${length}.`;
  const offset = terms.length - saved.length;
  const differs = saved.some((term, at) => term !== terms[offset + at]);
  return differs ? "The saved entries have other terms than the reported ones." : undefined;
}
