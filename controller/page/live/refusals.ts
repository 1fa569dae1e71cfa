/** The acts of the page that a bench does not support, with the reasons. */

import type { Bench } from "../../../hardware/model.ts";
import type { BenchKind } from "../../base/bench.ts";
import { systemProblems } from "../../bench/system-limits.ts";
import { type ActName, effectOf } from "../../experiment/acts.ts";
import { problemsOf } from "../../experiment/feasibility/problems.ts";
import type { Refusal } from "../film/opened.ts";

const boardActs = ["kill", "off", "pause", "slow"] as const satisfies readonly ActName[];

export function refusalsOf(bench: Bench, kind: BenchKind): readonly Refusal[] {
  if (kind === "simulated") return [];
  return actsOn(bench).flatMap((act) => {
    const effect = effectOf(act, bench);
    if (effect.kind !== "begin") return [];
    const why = [...problemsOf(effect.fault, bench, kind).messages, ...systemProblems(effect.fault, kind)];
    return why.length === 0 ? [] : [{ ...act, why: why.join(" ") }];
  });
}

function actsOn({ cables, boards }: Bench): readonly Pick<Refusal, "name" | "target">[] {
  return [
    ...cables.map((cable) => ({ name: "cut", target: cable.name }) as const),
    ...boards.flatMap((board) => boardActs.map((name) => ({ name, target: board.name }))),
  ];
}
