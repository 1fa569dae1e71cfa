/** Checks of a request that must count exactly once, although messages are lost and machines restart. */

import type { Body, Handlers, Message, Node, Program } from "../../../../device/node/index.ts";
import { cableBetween } from "../../../../sim/nodes/nodes.ts";
import type { SmallCase, SmallRun, SurpriseKind } from "../../../../sim/nodes/surprises.ts";
import { count } from "../../../base/words.ts";
import type { Check } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Narrator } from "../../narration/surprise-story.ts";
import { type LongCase, sizesUpTo } from "../../scenes/long-case.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner } from "../../script/learner.ts";
import { confirming, handlersFrom, learnersProgram } from "../../script/learners-program.ts";

const ids = ["phone", "shop"];
const cable = cableBetween("phone", "shop");
const view = { type: "read" };

/** Checks that every order is counted despite these surprises. `mayRepeat` allows counting an order twice or more. */
export function requestCheck(surprises: readonly SurpriseKind[], mayRepeat = false): Check {
  const restarts = surprises.includes("restarts");
  const ofPhone = mayRepeat || restarts ? [longCut(restarts), ordersInCut(restarts)] : [];
  const ofShop = mayRepeat ? [] : [oldCopy(restarts), outOfOrder];
  const ofBoth = mayRepeat || restarts ? [endOfRetries(restarts, 0), endOfRetries(restarts, 1)] : [];
  return surpriseCheck({
    program: programOf,
    cases: [
      { ...caseOf(1, surprises), surprisesMax: 2 },
      { ...caseOf(2, surprises), surprisesMax: 2 },
    ],
    longCases: [...ofPhone, ...ofShop, ...ofBoth],
    random: {
      runs: restarts ? { early: 600, late: 2_000 } : { early: mayRepeat ? 0 : 60, late: 400 },
      setups: [
        { ids, stepsMax: 20, requestsMax: 3 },
        { ids, stepsMax: 50, requestsMax: 6 },
        { ids, stepsMax: 80, requestsMax: 14 },
      ],
      faults: restarts ? ["lose", "restart"] : ["lose"],
      isPrompt: ({ src, dest }) => src === dest,
      // Later, a lost order would hide one that was counted twice.
      judge: ({ world, calls }) => (mayRepeat ? null : excessOf(calls.length, world.peek("shop", view))),
    },
    judge: mayRepeat ? judgeLoss : judge,
    byHand: {
      requestsAt(node, { calls }) {
        const number = calls.length + 1;
        const [label, text] = [`order ${number}`, `The person orders pizza ${number}.`];
        return node === "phone" ? [{ label, text, body: { type: "tap", number, msg_id: number } }] : [];
      },
      judge: (run, isOver) => (mayRepeat ? null : judgeExcess(run)) ?? (isOver ? judgeLoss(run) : null),
    },
    narrator,
    looks: { client: "person", hidesAnswers: true },
  });
}

/** A cut outlasts a phone that gives up after a number of tries, or after a time. */
function longCut(restarts: boolean): LongCase {
  return {
    sizes: [1],
    run(learner) {
      const run = orderInCut(learner, 1, restarts);
      run.passYear(20_000);
      const lost = run.world.log.filter((event) => event.kind === "message" && event.by === "phone" && event.lost);
      run.world.heal(cable);
      waitForTotal(run, 1);
      return run.finding(judgeLoss, [
        "The cable between phone and shop is cut.",
        "phone takes order 1.",
        ...(restarts ? [restartOf("phone")] : []),
        `phone sends ${count(lost.length, "message")} while the cable is cut.`,
        "After a year the cable is repaired, but the order never arrives.",
      ]);
    },
  };
}

/** More orders wait than a phone with a bounded list keeps. */
function ordersInCut(restarts: boolean): LongCase {
  return {
    // A right phone may save all open orders at each try, in one turn.
    sizes: sizesUpTo(300),
    run(learner, orders) {
      const run = orderInCut(learner, orders, restarts);
      run.world.heal(cable);
      run.isLate = repeatedIn(run);
      for (let total = 1; total <= orders && waitForTotal(run, total); total += 1);
      return run.finding(judgeLoss, [
        "The cable between phone and shop is cut.",
        `phone takes ${count(orders, "order")}, which all have to wait.`,
        ...(restarts ? [restartOf("phone")] : []),
        "The cable is repaired.",
      ]);
    },
  };
}

/** More orders overtake the first one than a shop with a bounded memory can note. Much later, a copy of it arrives. */
function oldCopy(restarts: boolean): LongCase {
  return {
    sizes: sizesUpTo(1_100),
    run(learner, later) {
      const run = new ScriptedRun(learner, programOf(learner), ids, view);
      let copies = 0;
      run.isLate = ({ src, dest }) => src === "phone" && dest === "shop" && ++copies === 1;
      for (let number = 1; number <= 1 + later; number += 1) {
        // A shop may clean up only when an order arrives, so one follows the year.
        if (number === 1 + later) run.passYear();
        run.send("phone", { type: "tap", number });
        // In groups, because a phone that keeps repeating all its orders would otherwise never be quiet.
        const isInGroup = later > 12 && number < later && number % 300 !== 0;
        if (isInGroup || waitForTotal(run, number)) continue;
        return run.finding(judge, [`phone takes ${count(number, "order")}. The first one is late.`]);
      }
      if (restarts) run.restart("shop");
      run.release();
      return run.finding(judge, [
        "phone takes order 1. Its first copy is late, so phone sends another one.",
        `phone takes ${count(later, "more order")}, the last one a year later.`,
        ...(restarts ? [restartOf("shop")] : []),
        "The first copy of order 1 arrives.",
      ]);
    },
  };
}

/** Orders overtake each other, and repeated answers arrive while another order is open. */
const outOfOrder: LongCase = {
  sizes: [1, 12],
  run(learner, orders) {
    const run = new ScriptedRun(learner, programOf(learner), ids, view);
    run.isLate = ({ src, dest }) => src !== dest;
    for (let number = 1; number <= orders; number += 1) run.request("phone", { type: "tap", number });
    run.passYear(orders);
    run.release((late) => late.toReversed());
    run.request("phone", { type: "tap", number: orders + 1 });
    run.isLate = () => false;
    run.release((late) => late.filter(({ by }) => by === "shop"));
    waitForTotal(run, orders + 1);
    return run.finding(judge, [
      `phone takes ${count(orders, "order")}. Its messages are late, also the repeated ones, and arrive in reverse order.`,
      `phone takes order ${orders + 1}, and what it sends at that moment is lost.`,
      "Only now do the shop's answers to the earlier messages arrive.",
    ]);
  },
};

/** The phone stops sending an order that the shop has, even if the first acknowledgement is lost. */
function endOfRetries(restarts: boolean, lostAnswers: 0 | 1): LongCase {
  function play(learner: Learner, orders: number, messagesMax: number): ScriptedRun {
    const run = new ScriptedRun(learner, programOf(learner), ids, view);
    let answers = 0;
    run.isLost = ({ src, dest }) => src === "shop" && dest === "phone" && ++answers <= lostAnswers;
    for (let number = 1; number <= orders; number += 1) run.request("phone", { type: "tap", number });
    if (restarts) for (const id of ids) run.restart(id);
    waitForTotal(run, orders);
    run.passYear(messagesMax);
    return run;
  }
  return {
    sizes: [1, 3],
    run(learner, orders) {
      const sentences = [
        `phone takes ${count(orders, "order")}.`,
        lostAnswers === 0 ? "Every message arrives." : "The shop's first answer is lost. All other messages arrive.",
        ...(restarts ? ["Both restart, without what they had not saved."] : []),
      ];
      const run = play(learner, orders, 1_000);
      const lastSent = lastMessagesOfPhone(run);
      const loss = run.finding(judgeLoss, sentences);
      if (loss !== null || !containsOrder(learner, lastSent)) return loss;
      // The learner sees a shorter run, without what the new shop has printed.
      const cause = lostAnswers === 0 ? "" : "The shop's first answer is lost. ";
      const problem = `${cause}The phone never stops sending an order that the shop already has.`;
      return play(learner, orders, 5 * orders).finding(
        () => problem,
        [...sentences, "A year later, phone is still sending."],
      );
    },
  };
}

/** Waits for further messages to the shop, and returns their later half: the earlier one may hold a last retry. */
function lastMessagesOfPhone(run: ScriptedRun): readonly Message[] {
  const sent: Message[] = [];
  run.isLate = (message) => {
    if (message.src === "phone" && message.dest === "shop") sent.push(message);
    return false;
  };
  run.waitFor(() => sent.length >= 100);
  return sent.slice(Math.floor(sent.length / 2));
}

/**
 * Whether a new shop would make a pizza for these messages. Learners design their own messages, and a right phone may
 * send heartbeats or empty lists forever, so only their shop can tell what is an order.
 */
function containsOrder(learner: Learner, messages: readonly Message[]): boolean {
  const run = new ScriptedRun(learner, programOf(learner), ids, view);
  run.isLate = ({ dest }) => dest === "phone";
  for (const message of messages) run.world.carry(message);
  run.settle();
  return totalOf(run.viewOf("shop")) > 0;
}

function orderInCut(learner: Learner, orders: number, restarts: boolean): ScriptedRun {
  const run = new ScriptedRun(learner, programOf(learner), ids, view);
  run.world.cut(cable);
  for (let number = 1; number <= orders; number += 1) run.send("phone", { type: "tap", number });
  run.settle();
  if (restarts) run.restart("phone");
  return run;
}

/** Finds copies of a message within 50 ms. Losing them keeps a run short if each order's timer repeats all orders. */
function repeatedIn({ world }: ScriptedRun): ScriptedRun["isLate"] {
  const seen = new Set<string>();
  return ({ src, dest, body }) => {
    const key = JSON.stringify([src, body, Math.floor(world.nowUs / 50_000)]);
    if (seen.has(key)) return src !== dest;
    seen.add(key);
    return false;
  };
}

function waitForTotal(run: ScriptedRun, total: number): boolean {
  return run.waitFor(() => totalOf(run.viewOf("shop")) >= total);
}

/** A person at the phone orders several pizzas, one after the other. */
function caseOf(orders: number, surprises: readonly SurpriseKind[]): SmallCase {
  const requests = Array.from({ length: orders }, (_, place) => ({
    node: "phone",
    body: { type: "tap", number: place + 1 },
  }));
  // A phone may wait for any time before it tries again, so an order is not lost just because 10 s have passed.
  const goesOn: SmallCase["goesOn"] = (events, viewOf, calls) => {
    beat();
    const isMissing = totalOf(viewOf("shop")) < calls.filter(({ answer }) => answer !== null).length;
    return events < (isMissing ? 10_000 : 30);
  };
  return { ids, clients: [requests], surprises, view, settleMs: 10_000, goesOn };
}

/** The phone and the shop as one program, which starts the one that its node is named after. */
export function programOf(learner: Learner, isShown = false): Program {
  return learnersProgram(learner, (node) => startNode(learner, node), isShown);
}

function startNode(learner: Learner, node: Node): Handlers {
  // Retries often have a random pause.
  learner.random = node.random;
  const start = functionOf<(node: Node) => unknown>(learner, node.id);
  if (node.id === "shop") return handlersFrom(start(node), ["read"]);
  const handlers = handlersFrom(start(node), ["tap"]);
  let order = 0;
  const tap = confirming((body, request) => {
    order = body["number"];
    handlers["tap"]?.(body, request);
  });
  return { ...handlers, read: () => ({ order }), tap };
}

function judge(run: SmallRun): string | null {
  return judgeExcess(run) ?? judgeLoss(run);
}

function judgeExcess({ calls, views }: SmallRun): string | null {
  return excessOf(calls.length, views.get("shop"));
}

function excessOf(ordered: number, shopView: Body | null | undefined): string | null {
  const total = totalOf(shopView ?? {});
  return total > ordered ? miscount(ordered, total) : null;
}

/** An order may be lost if the phone restarted before confirming it. */
function judgeLoss({ calls, views }: SmallRun): string | null {
  const total = totalOf(views.get("shop") ?? {});
  const confirmed = calls.filter(({ answer }) => answer !== null).length;
  return total < confirmed ? miscount(confirmed, total) : null;
}

function restartOf(node: string): string {
  return `${node} restarts, without what it had not saved.`;
}

function miscount(ordered: number, total: number): string {
  return `The person has ordered ${ordered}, but the shop has counted ${total}.`;
}

const narrator: Narrator = {
  view(before, now) {
    const { order = 0 } = now;
    if (order > (before["order"] ?? 0)) return { label: `order ${order}`, text: `takes order ${order}` };
    const [old, total] = [totalOf(before), totalOf(now)];
    return old === total ? null : { label: `total ${total}`, text: `has counted ${total}` };
  },
  topic: ({ body }) => `"${body.type}"`,
};

function totalOf({ total = 0 }: Body): number {
  return total;
}
