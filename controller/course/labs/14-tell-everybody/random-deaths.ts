/** Lab 14: random runs of one broadcast among five nodes, two of which die after some of their messages have arrived. */

import type { Program } from "../../../../device/node/index.ts";
import type { Random } from "../../../../device/random.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import type { Judge } from "../../../../sim/nodes/surprises.ts";
import type { Problem } from "../../check.ts";
import { type LongCase, withRandomSteps } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import type { Learner } from "../../script/learner.ts";

/** `from` either reaches `to` with its oldest waiting message, or dies. */
type Step = { readonly from: string; readonly to: string | null };

const ids = boardsOf(5);
const runs = 400;

/** Every message waits until a step lets it arrive. After the last step, those of the survivors arrive. */
export function randomDeaths(programOf: (learner: Learner) => Program, judge: Judge<Problem>): LongCase {
  return withRandomSteps(runs, drawSteps, (learner, steps) => {
    const run = new ScriptedRun(learner, programOf(learner), ids, { type: "read" });
    run.isLate = ({ src, dest }) => src !== dest;
    run.request("n1", { type: "broadcast", message: "A" });
    const story = steps.flatMap((step) => take(run, step));
    run.isLate = () => false;
    run.release();
    run.waitFor(() => ids.every((id) => !run.world.isAlive(id) || run.viewOf(id)["messages"]?.length > 0));
    return run.finding(judge, ['A person at n1 writes "A".', ...story, "All other messages arrive."]);
  });
}

/** Returns a sentence, unless the step has no effect. */
function take(run: ScriptedRun, { from, to }: Step): readonly string[] {
  if (to === null) {
    run.kill(from);
    return [`${from} dies, and its late messages are lost.`];
  }
  let chosen: readonly Flight[] = [];
  run.release((late) => {
    chosen = late.filter(({ by, message }) => by === from && message.dest === to).slice(0, 1);
    return chosen;
  });
  return chosen.map(() => `${to} receives a message from ${from}.`);
}

/** The message spreads from the nodes that have it. Mostly the latest one passes it on, which makes long chains. */
function drawSteps(random: Random): readonly Step[] {
  const reached = ["n1"];
  const arrivals = Array.from({ length: random.between(1, 7) }, (): Step => {
    const from = random.pick(random.chance(2, 3) ? reached.slice(-2) : reached);
    const unreached = ids.filter((id) => !reached.includes(id));
    const to = random.pick(unreached.length > 0 && random.chance(3, 4) ? unreached : ids.filter((id) => id !== from));
    reached.push(to);
    return { from, to };
  });
  const dying = new Set([random.chance(2, 3) ? "n1" : random.pick(reached), random.pick(reached)]);
  return [...arrivals, ...[...dying].map((from) => ({ from, to: null }))];
}
