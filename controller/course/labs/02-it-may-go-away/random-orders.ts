/** Lab 2: random runs in which each message waits until a step lets it arrive. They are longer than the small cases. */

import type { Random } from "../../../../device/random.ts";
import type { Flight } from "../../../../sim/nodes/nodes.ts";
import { receivingText } from "../../diagnosis/message-text.ts";
import type { ScriptedRun } from "../../scenes/scripted-run.ts";

/** `age` counts the later messages that wait for the same node. */
export type OrderStep =
  | { readonly kind: "tap" | "wait" | "lose" | "settle" }
  | { readonly kind: "restart"; readonly node: string }
  | { readonly kind: "arrive"; readonly node: string; readonly age: number };

const stepsPerRun = 30;

/** The steps of one run. */
export function drawOrderSteps(random: Random, restarts: boolean): readonly OrderStep[] {
  const kinds = ["tap", "wait", "wait", "arrive", "arrive", "arrive", "arrive", "restart"] as const;
  // If no timer ends and only new messages arrive, an early order stays missing for long.
  const isHasty = random.chance(1, 3);
  const allowed = kinds.filter((kind) => (restarts || kind !== "restart") && !(isHasty && kind === "wait"));
  const ages = isHasty ? [0] : [0, 0, 1, 2, stepsPerRun];
  const steps = Array.from({ length: stepsPerRun }, (): OrderStep => {
    const [kind, node] = [random.pick(allowed), random.pick(["phone", "shop", "shop"])];
    if (kind === "arrive") return { kind, node, age: random.pick(ages) };
    return kind === "restart" ? { kind, node } : { kind };
  });
  // Old copies would repair what the shop has forgotten.
  return random.chance(1, 2) ? [...steps, { kind: "lose" }] : steps;
}

/** The steps of a short run, in which the phone often has no open order. The last order is lost at first. */
export function drawQuietSteps(random: Random, restarts: boolean): readonly OrderStep[] {
  const usual: readonly OrderStep[] = [{ kind: "tap" }, { kind: "settle" }, { kind: "settle" }, { kind: "wait" }];
  const ofRestarts = ["phone", "shop"].map((node): OrderStep => ({ kind: "restart", node }));
  const steps = Array.from({ length: 4 }, () => random.pick(restarts ? [...usual, ...ofRestarts] : usual));
  return [{ kind: "tap" }, ...steps, { kind: "tap" }, { kind: "lose" }];
}

/** Takes a step in a run whose messages are all late. Returns a sentence, unless it has no effect. */
export function takeOrderStep(run: ScriptedRun, step: OrderStep): readonly string[] {
  switch (step.kind) {
    case "tap":
      run.request("phone", { type: "tap", number: run.calls.length + 1 });
      return [`phone takes order ${run.calls.length}.`];
    case "wait":
      return run.waitForMessage() ? ["A timer ends, and its messages are late."] : [];
    case "lose":
      return run.loseLate() ? ["All late messages are lost."] : [];
    case "settle": {
      const { isLate } = run;
      run.isLate = () => false;
      run.release();
      run.isLate = isLate;
      return ["All late messages arrive, and so do the answers to them."];
    }
    case "restart":
      run.restart(step.node);
      return [restartOf(step.node)];
    case "arrive": {
      let chosen: readonly Flight[] = [];
      run.release((late) => {
        const own = late.filter(({ message }) => message.dest === step.node);
        chosen = own.slice(-1 - step.age).slice(0, 1);
        return chosen;
      });
      return chosen.map(({ message }) => `${step.node} ${receivingText(message)}.`);
    }
    default:
      return step satisfies never;
  }
}

/** The sentence for a restart. */
export function restartOf(node: string): string {
  return `${node} restarts, without what it had not saved.`;
}
