/** Checks for a broadcast function: a client sends a message to one node, which must pass it on to all nodes. */

import type { Json } from "../../../../device/json.ts";
import type { Handlers, Node, Program } from "../../../../device/node/index.ts";
import type { SmallCase } from "../../../../sim/nodes/surprises.ts";
import { count, listed } from "../../../base/words.ts";
import type { BroadcastPromise } from "../../../check/workloads/orders.ts";
import type { Check } from "../../check.ts";
import { broadcastOffers } from "../../play/small-rules.ts";
import { createDelivery } from "../../scenes/delivery.ts";
import { type LongCase, sizesUpTo, withUnusualTexts } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner } from "../../script/learner.ts";
import { confirming, handlersFrom, learnersProgram, withHidden } from "../../script/learners-program.ts";
import type { Scenario } from "../../search/scenario.ts";
import { BroadcastRun, broadcastJudge, broadcastsOf } from "./broadcast-cases.ts";
import { broadcastNarrator } from "./broadcast-narrator.ts";

/** What the learner writes: `deliver` shows a message to the clients of this node. */
type CreateHandlers = (node: Node, deliver: (message: Json) => void) => unknown;

/** The last promise includes the others, so its runs add to theirs. */
const randomRuns = {
  "best-effort": { early: 60, late: 400 },
  reliable: { early: 200, late: 800 },
  uniform: { early: 1_500, late: 3_000 },
};

const setups: Scenario["setups"] = [
  { ids: boardsOf(5), stepsMax: 12, requestsMax: 1 },
  { ids: boardsOf(3), stepsMax: 14, requestsMax: 3 },
  { ids: boardsOf(5), stepsMax: 20, requestsMax: 2 },
  { ids: boardsOf(3), stepsMax: 50, requestsMax: 8 },
  { ids: boardsOf(4), stepsMax: 20, requestsMax: 3 },
  { ids: boardsOf(5), stepsMax: 8, requestsMax: 1 },
  { ids: boardsOf(7), stepsMax: 20, requestsMax: 1 },
];

/** The check of one promise. Messages can be late, and are lost only if their sender dies. */
export function broadcastCheck(promise: keyof typeof randomRuns): Check {
  // Without a death, the later promises add nothing to the first.
  const longCases = {
    "best-effort": [oldCopies, relay(promise), deadMinority, unusualTexts, manyWriters],
    reliable: [relay(promise)],
    uniform: [relay(promise), lonelyMinority],
  }[promise];
  return surpriseCheck({
    program: programOf,
    cases: [
      { ...caseOf(3, ["n1"]), surprisesMax: 3 },
      { ...caseOf(3, ["n1", "n1", "n2"]), surprisesMax: 1 },
      // Of three nodes, any two are a majority.
      { ...caseOf(5, ["n1"]), surprises: ["dies"], surprisesMax: 2 },
      { ...caseOf(4, ["n1"]), surprisesMax: 1 },
    ],
    longCases,
    random: { runs: randomRuns[promise], setups, faults: ["die"] },
    judge: broadcastJudge(promise),
    byHand: {
      requestsAt: broadcastOffers,
      // No message is missing at a dead node, so this leaves only invented and repeated ones.
      judge: (run, isOver) => broadcastJudge(promise)(isOver ? run : { ...run, dead: new Set(run.views.keys()) }),
    },
    patienceMs: 20_000,
    narrator: broadcastNarrator,
  });
}

const clusterSizes = [3, 4, 5, 6, 7, 8, 12, 27];
const minorityOf = (ids: readonly string[]) => ids.slice(0, Math.ceil(ids.length / 2) - 1);

/** Fails if a node waits for more than a majority, or for a certain node. */
const deadMinority: LongCase = {
  sizes: clusterSizes,
  run(learner, nodes) {
    const run = startRun(learner, nodes);
    const dead = minorityOf(run.ids);
    for (const id of dead) run.kill(id);
    run.write(`n${nodes}`, "A");
    run.finish();
    return run.finding(broadcastJudge("best-effort"), [
      `There are ${nodes} nodes. A minority is dead: ${listed(dead)}.`,
      `A person at n${nodes} writes "A".`,
    ]);
  },
};

/** Fails if a node delivers what only a minority has, at once or after a timeout. */
const lonelyMinority: LongCase = {
  sizes: clusterSizes,
  run(learner, nodes) {
    const run = startRun(learner, nodes);
    const few = minorityOf(run.ids);
    run.isLate = ({ src, dest }) => few.includes(src) && !few.includes(dest);
    run.write("n1", "A");
    run.passYear();
    for (const id of few) run.kill(id);
    return run.finding(broadcastJudge("uniform"), [
      `There are ${nodes} nodes. A person at n1 writes "A".`,
      `For a year, copies reach only ${listed(few)}. All others are late.`,
      "This minority dies, and its late copies are lost.",
    ]);
  },
};

const unusualTexts = withUnusualTexts((learner, one, other) => {
  // A published right answer counts copies in a plain object, and must still pass.
  if (one in Object.prototype) return null;
  const run = startRun(learner, 3);
  for (const message of [one, other]) run.write("n1", message);
  run.finish();
  return run.finding(broadcastJudge("best-effort"), [`A person at n1 writes "${one}", and then "${other}".`]);
});

/** Fails if the ids of messages collide once names and counters have two digits: `n1` and 11, but also `n11` and 1. */
const manyWriters: LongCase = {
  sizes: [12],
  run(learner, nodes) {
    const run = startRun(learner, nodes);
    const writers = [...run.ids.map(() => "n1"), ...run.ids.slice(1)];
    for (const [place, id] of writers.entries()) run.write(id, `${place + 1}`);
    run.finish();
    return run.finding(broadcastJudge("best-effort"), [
      `There are ${nodes} nodes. People at n1 write ${nodes} messages, from "1" to "${nodes}".`,
      `People at n2 to n${nodes} write one message each, from "${nodes + 1}" to "${writers.length}".`,
    ]);
  },
};

/** Copies arrive when nodes with a bounded memory have forgotten their messages. */
const oldCopies: LongCase = {
  sizes: sizesUpTo(1_100),
  run(learner, messages) {
    const run = startRun(learner, 3);
    run.isLate = ({ src, dest }) => src === "n3" || dest === "n1";
    for (let number = 1; number <= messages; number += 1) run.send("n1", { type: "broadcast", message: `${number}` });
    run.settle();
    run.passYear();
    run.finish();
    return run.finding(broadcastJudge("best-effort"), [
      `People at n1 write ${count(messages, "message")}, from "1" to "${messages}".`,
      "All messages from n3 are late, and so are all messages to n1.",
      "After a year, the late copies arrive.",
    ]);
  },
};

/**
 * A message passes through a row of nodes, which is longer than a bound on how often it is forwarded. The row is a
 * minority. It dies, unless the promise needs a sender that survives.
 */
function relay(promise: BroadcastPromise): LongCase {
  const dies = promise !== "best-effort";
  return {
    sizes: Array.from({ length: 10 }, (_, place) => place + 3),
    run(learner, hops) {
      const ids = boardsOf(2 * hops + 3);
      const row = ids.slice(0, hops);
      const run = startRun(learner, ids.length);
      const slow = dies ? row : row.slice(0, -1);
      run.isLate = ({ src, dest }) => slow.includes(src) && dest !== ids[ids.indexOf(src) + 1];
      run.write("n1", "A");
      if (dies) for (const id of row) run.kill(id);
      run.finish();
      return run.finding(broadcastJudge(promise), [
        `There are ${ids.length} nodes. A person at n1 writes "A".`,
        `"A" goes from n1 to n${slow.length + 1}, from each node to the next. The other copies on this way are late.`,
        dies ? `n1 to n${hops} die, and their late copies are lost.` : "The late copies arrive.",
      ]);
    },
  };
}

function startRun(learner: Learner, nodes: number): BroadcastRun {
  return new BroadcastRun(learner, programOf(learner, false), nodes);
}

function programOf(learner: Learner, isShown: boolean): Program {
  return learnersProgram(learner, (node) => startNode(learner, node, isShown), isShown);
}

function startNode(learner: Learner, node: Node, isShown: boolean): Handlers {
  const { deliver, read } = createDelivery(learner, isShown);
  const handlers = handlersFrom(functionOf<CreateHandlers>(learner, "default")(node, deliver), ["broadcast"]);
  return withHidden({ ...handlers, broadcast: confirming(handlers["broadcast"]) }, "read", read);
}

/** Each sender has a message of its own. All are sent at once. */
function caseOf(nodes: number, senders: readonly string[]): SmallCase {
  const requests = senders.map((node, at) => ({ node, body: { type: "broadcast", message: "ABC".charAt(at) } }));
  return { ...broadcastsOf(nodes, requests), surprises: ["late", "dies"] };
}
