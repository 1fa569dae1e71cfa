/** What lost writes mean for the verdict on real servers. */

import { count } from "../../base/words.ts";
import { broken, type Call, type Judged, kept } from "../../check/workloads/calls.ts";
import type { Losses } from "../../check/workloads/losses.ts";

/**
 * The workload's promise, and one of durability if only that is broken.
 *
 * @param judge The workload's checker.
 */
export function judgeWithLosses(
  calls: readonly Call[],
  judge: (calls: readonly Call[]) => Judged,
  losses: Losses,
  isAllowed: boolean,
): readonly Judged[] {
  const judged = judge(calls);
  const lost = count(losses.count, "acknowledged write is", "acknowledged writes are");
  if (!isAllowed) {
    const reason =
      `${lost} lost: still missing at every node after repeated final reads. ` +
      "If the server may lose writes, add --allow-lost-writes, or allowLostWrites to the experiment.";
    return judged.verdict === "invalid" ? [judged] : [judged, broken("durability", reason, losses.writes.slice(0, 3))];
  }
  if (judged.isOverdue !== true) return [judged];
  // The earlier reads have passed the check, and may have returned what was lost later.
  const writes = new Set(losses.writes);
  const rest = judge(
    calls
      .filter(({ request, isFinal }) => isFinal || request.type !== "read")
      .map((call): Call => (writes.has(call) ? { ...call, outcome: "info" } : call)),
  );
  return [rest.verdict === "valid" ? kept(rest.name, `It holds, except that ${lost} lost, which is allowed.`) : rest];
}
