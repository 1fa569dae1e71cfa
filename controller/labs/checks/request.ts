/** Checks of a request that must count exactly once, although messages are lost and machines restart. */

import type { Body, Handlers, Node } from "../../../device/node/index.ts";
import type { Random } from "../../../device/random.ts";
import type { SmallCase, SmallRun, SurpriseKind } from "../../../sim/nodes/surprises.ts";
import type { Narrator } from "../../report/surprise-story.ts";
import type { Check } from "../check.ts";
import { functionOf, type Learner } from "../learner.ts";
import { handlersFrom, learnersProgram } from "../learners-program.ts";
import { surpriseCheck } from "../surprise-check.ts";

/** Checks that every order is counted despite these surprises. `mayRepeat` allows counting an order twice or more. */
export function requestCheck(surprises: readonly SurpriseKind[], mayRepeat = false): Check {
  return surpriseCheck({
    program: (learner, isShown) => learnersProgram(learner, (node) => startNode(learner, node), isShown),
    cases: [
      { ...caseOf(1, surprises), surprisesMax: 2 },
      { ...caseOf(2, surprises), surprisesMax: 2 },
      // Outlasts a phone that gives up. The rest of the time is for one that doubles its pauses.
      { ...caseOf(1, ["cut"]), cutMs: 30_000, settleMs: 100_000, surprisesMax: 1 },
    ],
    draw: (random: Random) => caseOf(random.between(1, 4), surprises),
    judge: (run) => judge(run, mayRepeat),
    narrator,
  });
}

/** A person at the phone orders several pizzas, one after the other. */
function caseOf(orders: number, surprises: readonly SurpriseKind[]): SmallCase {
  const requests = Array.from({ length: orders }, (_, place) => ({
    node: "phone",
    body: { type: "tap", number: place + 1 },
  }));
  return { ids: ["phone", "shop"], clients: [requests], surprises, view: { type: "read" }, settleMs: 10_000 };
}

function startNode(learner: Learner, node: Node): Handlers {
  const start = functionOf<(node: Node) => unknown>(learner, node.id);
  if (node.id === "shop") return handlersFrom(start(node), ["order", "read"]);
  const handlers = handlersFrom(start(node), ["tap"]);
  let order = 0;
  return {
    ...handlers,
    read: () => ({ order }),
    tap: (body, request) => {
      order = body["number"];
      handlers["tap"]?.(body, request);
      return {};
    },
  };
}

/** An order may be lost if the phone restarted before confirming it. */
function judge({ calls, views }: SmallRun, mayRepeat: boolean): string | null {
  const total = totalOf(views.get("shop") ?? {});
  const confirmed = calls.filter(({ answer }) => answer !== null).length;
  if (total < confirmed) return `The person has ordered ${confirmed}, but the shop has counted ${total}.`;
  if (mayRepeat || total <= calls.length) return null;
  return `The person has ordered ${calls.length}, but the shop has counted ${total}.`;
}

const narrator: Narrator = {
  view(before, now) {
    const { order = 0 } = now;
    if (order > (before["order"] ?? 0)) return { label: `order ${order}`, text: `takes order ${order}` };
    const [old, total] = [totalOf(before), totalOf(now)];
    return old === total ? null : { label: `total ${total}`, text: `has counted ${total}` };
  },
  answer: () => null,
  topic: ({ body }) => `"${body.type}"`,
  remark: () => "",
};

function totalOf({ total = 0 }: Body): number {
  return total;
}
