/** Checks for a broadcast function: a client sends a message to one node, which must pass it on to all nodes. */

import type { Json } from "../../../device/json.ts";
import type { Handlers, Node } from "../../../device/node/index.ts";
import type { Random } from "../../../device/random.ts";
import type { SmallCase } from "../../../sim/nodes/surprises.ts";
import { broadcastCase, broadcastJudge } from "../../check/workloads/broadcast-cases.ts";
import type { BroadcastPromise } from "../../check/workloads/orders.ts";
import { broadcastNarrator } from "../../report/broadcast-narrator.ts";
import type { Check } from "../check.ts";
import { Delivery, placeOfDelivery } from "../delivery.ts";
import { functionOf, type Learner } from "../learner.ts";
import { handlersFrom, learnersProgram } from "../learners-program.ts";
import { boardsOf } from "../scene.ts";
import { surpriseCheck } from "../surprise-check.ts";

/** What the learner writes: `deliver` shows a message to the clients of this node. */
type CreateHandlers = (node: Node, deliver: (message: Json) => void) => unknown;

/** The check of one promise. Messages can be late, and are lost only if their sender dies. */
export function broadcastCheck(promise: BroadcastPromise): Check {
  return surpriseCheck({
    program: (learner, isShown) => learnersProgram(learner, (node) => startNode(learner, node, isShown), isShown),
    cases: [
      { ...broadcastCase(promise), surprises: ["late", "dies"], surprisesMax: 3 },
      { ...caseOf(3, ["n1", "n1", "n2"]), surprisesMax: 1 },
      // Of three nodes, any two are a majority.
      { ...caseOf(5, ["n1"]), surprises: ["dies"], surprisesMax: 2 },
      { ...caseOf(4, ["n1"]), surprisesMax: 1 },
    ],
    draw: drawCase,
    judge: broadcastJudge(promise),
    narrator: broadcastNarrator,
    placeOfView: placeOfDelivery,
  });
}

function startNode(learner: Learner, node: Node, isShown: boolean): Handlers {
  const { deliver, read } = new Delivery(learner, isShown);
  const handlers = handlersFrom(functionOf<CreateHandlers>(learner, "default")(node, deliver), ["broadcast"]);
  return {
    ...handlers,
    read,
    broadcast: (body, request) => {
      handlers["broadcast"]?.(body, request);
      return {};
    },
  };
}

/** Up to five nodes, and up to three messages from any of them. */
function drawCase(random: Random): SmallCase {
  const nodes = random.between(3, 6);
  return caseOf(
    nodes,
    Array.from({ length: random.between(1, 4) }, () => random.pick(boardsOf(nodes))),
  );
}

/** Each sender has a message of its own. All are sent at once. */
function caseOf(nodes: number, senders: readonly string[]): SmallCase {
  return {
    ids: boardsOf(nodes),
    clients: senders.map((node, place) => [{ node, body: { type: "broadcast", message: "ABC".charAt(place) } }]),
    surprises: ["late", "dies"],
    view: { type: "read" },
    settleMs: 300,
  };
}
