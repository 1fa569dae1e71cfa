/** A plan in the making: the machines are matched, and the bench is edited. */

import type { Bench } from "../../../../../hardware/bench.ts";
import type { Machine } from "../machines/machine.ts";
import type { Observed } from "./observed.ts";
import type { Adoption } from "./steps.ts";

/** `bench` is the edited one. */
export type Draft<M extends Machine = Machine> = {
  readonly observed: Observed<M>;
  readonly bench: Bench;
  readonly adoptions: readonly Adoption<M>[];
  /** The members that are not named. */
  readonly others: readonly string[];
};

/** The result of a check. Any obstacle prevents the adoption, and the user must confirm the losses. */
export type Findings = { readonly obstacles: readonly string[]; readonly losses: readonly string[] };

/** A board whose address the plan changes. */
export type Move = { readonly board: string; readonly from: string; readonly to: string };

/** The boards that had another address in the bench's file. */
export function movedBoards({ observed, bench }: Draft): readonly Move[] {
  return bench.boards.flatMap(({ name, address: to }) => {
    const from = observed.bench.boards.find((board) => board.name === name)?.address ?? null;
    return from === null || to === null || from === to ? [] : [{ board: name, from, to }];
  });
}

/** The members whose data the cluster gives up. */
export function replacedBoards({ adoptions }: Draft): readonly string[] {
  return adoptions.filter(({ role }) => role === "replaces").map(({ board }) => board);
}
