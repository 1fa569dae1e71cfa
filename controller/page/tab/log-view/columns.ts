/** Chooses the indexes that the view of logs has room for. */

import type { BoardLog } from "./state.ts";

/** Neighbouring indexes. Between two runs of them, others are left out. */
export type IndexRun = { readonly from: number; readonly to: number };

type Ends = Pick<BoardLog, "last" | "committed" | "overwritten">;

/**
 * At most `room` columns, of which a gap takes half: the marked indexes, the places where logs begin to differ, and the end
 * with one free column.
 */
export function chooseColumns(logs: readonly Ends[], marked: readonly number[], room: number): readonly IndexRun[] {
  const end = 1 + Math.max(0, ...logs.map(({ last }) => last));
  if (end <= room) return [{ from: 1, to: Math.floor(room) }];
  const differences = [
    ...logs.flatMap(({ overwritten: [first] }) => (first === undefined ? [] : [first.index])),
    ...logs.flatMap(({ last, committed }) => (last > committed ? [committed + 1, committed] : [])),
    ...logs.flatMap(({ last }) => [last, last + 1]),
  ];
  const latest = Array.from({ length: Math.floor(room) }, (_, back) => end - back);
  const chosen = new Set<number>();
  for (const index of [...marked, end - 1, end, ...differences, ...latest]) {
    if (index >= 1 && index <= end && widthOf([...chosen, index]) <= room) chosen.add(index);
  }
  return runsOf([...chosen]);
}

function widthOf(indexes: readonly number[]): number {
  const distinct = [...new Set(indexes)];
  return distinct.length + (runsOf(distinct).length - 1) / 2;
}

function runsOf(indexes: readonly number[]): readonly IndexRun[] {
  const runs: { from: number; to: number }[] = [];
  for (const index of indexes.toSorted((one, other) => one - other)) {
    const run = runs.at(-1);
    if (run?.to === index - 1) run.to = index;
    else runs.push({ from: index, to: index });
  }
  return runs;
}
