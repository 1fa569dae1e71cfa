/** Finds the fault that explains why a board lost its role in a service. */

import type { Bench } from "../../../hardware/model.ts";
import type { ActiveFault, FaultyRun, Period } from "./findings.ts";

/** `elsewhere`: there were faults, but only at a minority of boards that this board does not depend on. */
export type Cause = { readonly kind: "fault"; readonly text: string } | { readonly kind: "elsewhere" | "none" };

/**
 * The cause among the faults of a period. Its text completes "pi-1 answered them ...".
 *
 * @param aftermathUs Faults that ended up to this long before the period count too, after the others.
 */
export function causeOf(board: string, { fromUs, toUs }: Period, aftermathUs: number, run: FaultyRun): Cause {
  const { bench, faults, leaders } = run;
  const overlaps = (span: Period): boolean => span.fromUs <= toUs && span.toUs + aftermathUs >= fromUs;
  const active = faults
    .filter(overlaps)
    .sort((one, other) => Math.min(other.toUs, fromUs) - Math.min(one.toUs, fromUs))
    .map((span) => ({ kind: span.fault.kind, hit: boardsHitBy(span, bench) }));
  const own = active.find(({ hit }) => hit?.includes(board));
  if (own !== undefined) return { kind: "fault", text: ownWords[own.kind] ?? `around its fault "${own.kind}"` };
  const raftLeaders = leaders.filter(overlaps).map((span) => span.board);
  const needed = [board, ...raftLeaders].flatMap((name) => [name, inboxNodeOf(name, bench)]);
  const isMinority = 2 * new Set(active.flatMap(({ hit }) => hit ?? [])).size < bench.boards.length;
  const other = active.find(({ hit }) => !isMinority || hit === null || hit.some((name) => needed.includes(name)));
  if (other !== undefined) return { kind: "fault", text: `around the fault "${other.kind}"` };
  return { kind: active.length === 0 ? "none" : "elsewhere" };
}

const ownWords: Readonly<Record<string, string>> = {
  cut: "after its cable was cut",
  hand: "after its cable was pulled",
  flap: "while its cable opened and closed",
  "power-cut": "before it lost its power",
  crash: "before it was killed",
};

/** The boards that a fault's targets are, or end at. `null` if it also hits what boards share, such as a switch. */
export function boardsHitBy({ targets }: ActiveFault, { boards, cables }: Bench): readonly string[] | null {
  const hit = targets.map((target) => {
    const ends = cables.find(({ name }) => name === target)?.ends.map(({ node }) => node) ?? [];
    return boards.map(({ name }) => name).filter((name) => name === target || ends.includes(name));
  });
  return hit.length === 0 || hit.some(({ length }) => length === 0) ? null : hit.flat();
}

function inboxNodeOf(board: string, { boards, brokers }: Bench): string | undefined {
  const inbox = boards.find(({ name }) => name === board)?.inbox;
  return brokers.find(({ name }) => name === inbox)?.node;
}
