/** Finds the final reads that a user's model does not accept yet, while their run can still repeat them. */

import type { Body } from "../../../device/node/message.ts";
import type { VerdictName } from "../check.ts";
import { timeCalls } from "../own-model/calls.ts";
import { checkModel } from "../own-model/check-model.ts";
import { GuardedModel } from "../own-model/guarded-model.ts";
import type { Model, Call as ModelCall } from "../own-model/model.ts";
import type { Call } from "./calls.ts";
import { modelCallOf } from "./model-calls.ts";
import { withOneIntegerType } from "./plain-numbers.ts";

/** The run waits for these checks, so they get little work. It is counted, so that a seed repeats its run on any machine. */
const steps = { base: 200_000, perCall: 200 } as const;

/**
 * For each part of the model that is not shown to be linearizable, the positions of its calls in `open`.
 *
 * @param settled The calls that stay in the history.
 * @param scope Only the parts of these requests are checked; with `null`, all parts.
 * @param isLast Whether no answer can follow. A part that is too hard for this check is then left to that of the verdict.
 * @returns `null` if the settled calls alone are not linearizable, so that no later answer can help
 * @throws ModelError
 */
export function findDoubts(
  model: Model<unknown, Body>,
  settled: readonly Call[],
  open: readonly Call[],
  scope: readonly Body[] | null,
  isLast: boolean,
): readonly (readonly number[])[] | null {
  const all = [...open, ...settled];
  const calls = withOneIntegerType(all.map(modelCallOf));
  if (scope === null && verdictOn(model, calls) === "valid") return [];
  const parts = partsOf(
    model,
    all.map(({ request }) => request),
  );
  const wanted = scope && new Set(partsOf(model, scope));
  const doubts: (readonly number[])[] = [];
  for (const [part, positions] of Map.groupBy(calls.keys(), (position) => parts[position] ?? null)) {
    if (wanted?.has(part) === false) continue;
    const verdictAt = (some: readonly number[]) =>
      verdictOn(
        model,
        some.flatMap((position) => calls[position] ?? []),
      );
    const ofOpen = positions.filter((position) => position < open.length);
    const verdict = verdictAt(positions);
    if (verdict === "valid" || (verdict === "unknown" && isLast)) continue;
    if (verdict === "invalid" && verdictAt(positions.slice(ofOpen.length)) === "invalid") return null;
    if (ofOpen.length > 0) doubts.push(ofOpen);
  }
  return doubts;
}

/** The reads that concern the same parts of the model as these requests. @throws ModelError */
export function readsAbout(model: Model<unknown, Body>, requests: readonly Body[], reads: readonly Body[]): Body[] {
  const wanted = new Set(partsOf(model, requests));
  const parts = partsOf(model, reads);
  return reads.filter((_, position) => wanted.has(parts[position] ?? null));
}

/** The part of the model to which each request belongs; `null` if it has no `partition`. */
function partsOf(model: Model<unknown, Body>, requests: readonly Body[]): readonly (string | null)[] {
  const guarded = new GuardedModel(model);
  const { timed } = timeCalls(requests.map((input, start) => ({ input, start })));
  return timed.map((call) => guarded.partOf(call));
}

function verdictOn(model: Model<unknown, Body>, calls: readonly ModelCall<Body>[]): VerdictName {
  const limits = { configurationsMax: steps.base + steps.perCall * calls.length };
  return checkModel(model, calls, { limits, nowMs: () => 0 }).verdict;
}
