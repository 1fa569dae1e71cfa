/** Describes what cuts would do, before the user makes them. */

import { reachability } from "../../../../hardware/graph.ts";
import type { Bench, NodeName } from "../../../../hardware/model.ts";
import { count, listed } from "../../../base/words.ts";

/**
 * One sentence about the effect on the boards if the set of cut cables changed from `before` to `after`.
 *
 * @param stopped The boards that are off or paused. They do not count towards a majority.
 * @param isLawful Whether the boards follow all rules. Otherwise only the cables can be predicted.
 */
export function previewCuts(
  bench: Bench,
  before: ReadonlySet<string>,
  after: ReadonlySet<string>,
  stopped: readonly NodeName[],
  isLawful = true,
): string {
  const majority = Math.floor(bench.boards.length / 2) + 1;
  const [large = [], ...parted] = groupsOf(bench, after);
  const runningCount = large.filter((board) => !stopped.includes(board)).length;
  if (runningCount < majority)
    return `No majority could talk to each other${isLawful ? ": clients would get no answers" : ""}.`;
  if (parted.length === 0)
    return `All boards could ${before.size > after.size ? "reach each other again" : "still reach each other"}.`;
  const [, ...partedBefore] = groupsOf(bench, before).map((group) => group.join(" "));
  const changed = parted.filter((group) => !partedBefore.includes(group.join(" ")));
  // If no new group splits off, the majority only regains boards, so name those that stay cut off.
  const names = (changed.length === 0 ? parted : changed).flat();
  const subject = `${listed(names)} would be ${names.length === 1 ? "alone" : "cut off"}`;
  return isLawful ? `${subject}; the other ${count(runningCount, "board")} would carry on.` : `${subject}.`;
}

/** The boards that can exchange messages with each other, the largest group first. */
export function groupsOf(bench: Bench, cutCables: ReadonlySet<string>): readonly (readonly NodeName[])[] {
  const { receives } = reachability(bench, { cutCables });
  return connectedGroups(bench, receives).toSorted((one, other) => other.length - one.length);
}

/** Groups the boards that receive each other's messages. */
export function connectedGroups(bench: Bench, receives: (to: NodeName, from: NodeName) => boolean): NodeName[][] {
  const groups: NodeName[][] = [];
  for (const { name } of bench.boards) {
    const group = groups.find(([first = ""]) => receives(first, name) && receives(name, first));
    if (group === undefined) groups.push([name]);
    else group.push(name);
  }
  return groups;
}
