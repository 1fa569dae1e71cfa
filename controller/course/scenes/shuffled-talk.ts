/** Random runs of a broadcast, in which each message waits until a step lets it arrive. They reach orders that need many surprises. */

import type { Program } from "../../../device/node/index.ts";
import type { Random } from "../../../device/random.ts";
import type { Judge } from "../../../sim/nodes/surprises.ts";
import type { Problem } from "../check.ts";
import type { Learner } from "../script/learner.ts";
import { type LongCase, withRandomSteps } from "./long-case.ts";
import { boardsOf } from "./scene.ts";
import { ScriptedRun } from "./scripted-run.ts";

/** A person at `node` writes, or that node receives the oldest or the newest message that waits for it from another one. */
type Step = { readonly nodeCount: number; readonly node: string } & (
  | { readonly text: string }
  | { readonly from: string; readonly isNewest: boolean }
);

const sizes = { runs: 200, arrivalsPerNode: 3 };

/** No node dies in these runs, so each must deliver every message in the end. */
export function shuffledTalks(programOf: (learner: Learner) => Program, judge: Judge<Problem>): LongCase {
  return withRandomSteps(sizes.runs, drawSteps, (learner, steps) => {
    const ids = boardsOf(steps[0]?.nodeCount ?? 3);
    const run = new ScriptedRun(learner, programOf(learner), ids, { type: "read" });
    run.isLate = ({ src, dest }) => src !== dest;
    const story = steps.flatMap((step) => take(run, step));
    run.isLate = () => false;
    run.release();
    run.waitFor(() => ids.every((id) => run.viewOf(id)["messages"]?.length >= run.calls.length));
    return run.finding(judge, [...story, "All other messages arrive."]);
  });
}

/** Returns a sentence, unless the step has no effect. */
function take(run: ScriptedRun, step: Step): readonly string[] {
  const { node } = step;
  if ("text" in step) {
    run.request(node, { type: "broadcast", message: step.text });
    return [`A person at ${node} writes "${step.text}".`];
  }
  let waiting = 0;
  run.release((late) => {
    const own = late.filter(({ by, message }) => by === step.from && message.dest === node);
    waiting = own.length;
    return step.isNewest ? own.slice(-1) : own.slice(0, 1);
  });
  const which = waiting === 1 ? "a" : step.isNewest ? "the newest" : "the oldest";
  return waiting === 0 ? [] : [`${node} receives ${which} message from ${step.from}.`];
}

function drawSteps(random: Random): readonly Step[] {
  const nodeCount = random.between(3, 5);
  const ids = boardsOf(nodeCount);
  const arrival = (): Step => {
    const node = random.pick(ids);
    return { nodeCount, node, from: random.pick(ids.filter((id) => id !== node)), isNewest: random.chance(1, 2) };
  };
  return [..."ABCDEFGH"].flatMap((text) => [
    { nodeCount, node: random.pick(ids), text },
    ...Array.from({ length: random.between(0, sizes.arrivalsPerNode * nodeCount) }, arrival),
  ]);
}
