/** Lab 2: the checks of its instructions. Only the shop's count tells which messages are orders. */

import type { Message } from "../../../../device/node/index.ts";
import type { Learner } from "../../script/learner.ts";
import { flawed, missing, type StepCheck } from "../../steps/finding.ts";
import { ShortRun } from "../../steps/short-run.ts";
import { programOf } from "./checks.ts";

/** A phone may send other messages between two tries. */
const timeouts = 5;

/** The step checks by name. */
export const orderSteps: Record<string, StepCheck> = {
  "order-repeat"(learner) {
    const run = startRun(learner);
    tap(run);
    runPhone(run);
    if (totalOf(run) === 0) return missing("the phone does not repeat an order that was lost");
    const newShop = startRun(learner);
    newShop.deliver(runPhone(run), "shop");
    return totalOf(newShop) > 0 ? flawed("the phone keeps repeating an order that the shop has") : null;
  },

  "order-count-once"(learner) {
    const run = startRun(learner);
    const order = [...tap(run), ...run.fire("phone")];
    const answers = run.deliver(order, "shop");
    const laterAnswers = run.deliver(order, "shop");
    if (totalOf(run) === 0) return flawed("the shop does not count an order");
    if (totalOf(run) > 1) return missing("the shop counts a repeated order again");
    if (answers.length === 0) return flawed("the shop does not answer an order");
    return laterAnswers.length === 0 ? flawed("the shop does not answer a repeated order") : null;
  },

  "order-restart"(learner) {
    const run = startRun(learner);
    const order = [...tap(run), ...run.fire("phone")];
    run.deliver(order, "shop");
    run.restart("shop");
    if (totalOf(run) === 0) return missing("the shop forgets its orders when it restarts");
    run.deliver(order, "shop");
    if (totalOf(run) > 1) return flawed("after a restart, the shop counts a repeated order again");
    tap(run, 2);
    run.exchange(run.restart("phone"));
    runPhone(run);
    return totalOf(run) < 2 ? flawed("after a restart, the phone does not repeat its open order") : null;
  },
};

function startRun(learner: Learner): ShortRun {
  return new ShortRun(programOf(learner), ["phone", "shop"]);
}

function tap(run: ShortRun, number = 1): readonly Message[] {
  return run.deliver([{ src: "person", dest: "phone", body: { type: "tap", number } }], "phone");
}

/** Runs the phone's timers a few times, and loses no message. Returns what the timers have sent. */
function runPhone(run: ShortRun): readonly Message[] {
  const sent: Message[] = [];
  for (let timeout = 0; timeout < timeouts; timeout += 1) {
    const messages = run.fire("phone");
    run.exchange(messages);
    sent.push(...messages);
  }
  return sent;
}

function totalOf(run: ShortRun): number {
  run.deliver([{ src: "person", dest: "shop", body: { type: "read", msg_id: 1 } }], "shop");
  return run.outputs.at(-1)?.body["total"] ?? 0;
}
