/** Plans a board's move to another side of the cluster view: which cables to cut, and which to plug in. */

import type { Bench, NodeName } from "../../../../hardware/model.ts";
import { capitalized, listed } from "../../../base/words.ts";
import { solve } from "../../../experiment/planner/solve.ts";
import { groupsOf, previewCuts } from "./preview.ts";

/** The cable changes, and a sentence about their effect. If there are no changes, the sentence explains why. */
export type SidePlan = {
  readonly cut: readonly string[];
  readonly plugIn: readonly string[];
  readonly text: string;
};

/** @param companion A board whose side it joins; `null` for a side of its own. */
export function planSide(
  bench: Bench,
  cutCables: ReadonlySet<string>,
  board: NodeName,
  companion: NodeName | null,
  stopped: readonly NodeName[],
  isLawful = true,
): SidePlan {
  const others = groupsOf(bench, cutCables).map((group) => group.filter((name) => name !== board));
  const isJoined = (group: readonly NodeName[]): boolean => companion !== null && group.includes(companion);
  const groups = [
    ...others.map((group) => (isJoined(group) ? [...group, board] : group)),
    ...(companion === null ? [[board]] : []),
  ].filter((group) => group.length > 0);
  const solution = solve({ kind: "split", groups }, bench);
  if (solution === null || solution === "unknown" || solution.pairs.length > 0) {
    return { cut: [], plugIn: [], text: "On this bench, no cables were found whose cut leaves both sides connected." };
  }
  const cut = solution.cables.filter((cable) => !cutCables.has(cable));
  const plugIn = [...cutCables].filter((cable) => !solution.cables.includes(cable));
  if (cut.length === 0 && plugIn.length === 0) {
    return { cut, plugIn, text: `${board} can reach these boards already.` };
  }
  const acts = [
    ...(cut.length === 0 ? [] : [`cut ${cut.length === 1 ? "cable" : "cables"} ${listed(cut)}`]),
    ...(plugIn.length === 0 ? [] : [`plug in ${listed(plugIn)}`]),
  ].join(", ");
  const effect = previewCuts(bench, cutCables, new Set(solution.cables), stopped, isLawful);
  return { cut, plugIn, text: `${capitalized(acts)}: ${effect.charAt(0).toLowerCase()}${effect.slice(1)}` };
}
