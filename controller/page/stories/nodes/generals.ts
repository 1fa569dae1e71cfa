/** The two generals: no last message makes both sure. Real systems retry, and make duplicates harmless. */

import { handshake } from "../../../../device/algorithms/generals/handshake.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { arrivalsAt } from "./arrivals.ts";
import { type NodeStep, step } from "./node-story.ts";
import { Payment } from "./payment.ts";
import { Script } from "./script.ts";

const ids = ["West", "East"];

export function* generals(): Iterable<NodeStep> {
  yield* acknowledging();
  yield* lastMessage();
  yield* retrying();
}

function* acknowledging(): Iterable<NodeStep> {
  const hasty = camps(0);
  yield step(hasty, {
    title: "Two generals",
    text: "Can more messages make up for a missing answer? Two generals, West and East, win only if both attack. They can only send messages, and any message can be lost.",
  });
  sendPlan(hasty);
  hasty.lose({});
  yield step(hasty, {
    title: "Just send it",
    text: "West sends the plan, and attacks. But the plan is lost, so West attacks alone. The timeline below records this, from left to right.",
    claims: { "West is alone": attackersIn(hasty) === "West" },
    focus: ["West"],
  });
  const lucky = camps(1);
  sendPlan(lucky);
  lucky.deliver();
  yield step(lucky, {
    title: "Wait for an answer",
    text: "Once more, with a better rule: West waits for an answer. East gets the plan, and will attack.",
    claims: { "West waits": attackersIn(lucky) === "East" },
  });
  lucky.deliver();
  yield step(lucky, {
    title: "An acknowledgement",
    text: "East answers “got it”: an acknowledgement, or ack. It arrives, and both attack.",
    claims: { "both attack": attackersIn(lucky) === "Both" },
  });
}

function* lastMessage(): Iterable<NodeStep> {
  const one = losingLast(1);
  yield step(one, {
    title: "The ack is lost",
    predict: whoAttacks(one, "Once more. The plan has arrived, but the ack will be lost."),
    text: "West sees only silence, just as if the plan had been lost. East cannot see that its ack is lost, and attacks alone.",
    focus: ["East"],
  });
  const two = losingLast(2);
  yield step(two, {
    title: "An ack for the ack",
    text: "Once more, and East waits too: West must confirm ack 1 with ack 2. That is lost, so now West attacks alone.",
    claims: { "West is alone": attackersIn(two) === "West" },
    focus: ["West"],
  });
  const five = losingLast(5);
  yield step(five, {
    title: "Five acks",
    text: "Once more, with five acks. East sees the same whether the last one arrives or not. It is lost, and East attacks alone.",
    claims: { "East is alone": attackersIn(five) === "East" },
    focus: ["East"],
  });
  yield step(five, {
    title: "No rule works",
    text: "Could West do without the last message? Then the one before it is the last, and has the same problem. No rule makes both sure.",
  });
}

function* retrying(): Iterable<NodeStep> {
  const plain = new Payment(null);
  yield step(plain, {
    title: "Your own requests",
    text: "Once more, with your web shop in place of West. It asks a bank to charge a customer $10, and the bank does.",
    claims: { "the bank charges": plain.charged === 10 },
  });
  plain.lose({});
  yield step(plain, {
    title: "No answer",
    text: "The ack is lost. Was the customer charged? Like West, the shop cannot know. But it can retry: send again until an ack comes.",
    focus: ["shop"],
  });
  plain.retry();
  yield step(plain, {
    title: "A retry",
    predict: {
      question: "After a timeout, the shop repeats its request. How much is charged in all?",
      choices: [10, 20].map((sum) => [`$${sum}`, plain.charged === sum]),
    },
    text: "To the bank, the duplicate looks like a new request. The customer pays twice.",
    focus: ["bank"],
  });
  const numbered = new Payment(1);
  numbered.lose({});
  numbered.takeClip();
  numbered.retry();
  yield step(numbered, {
    title: "A number for each request",
    text: "Once more, but the request has a number. The bank remembers that it has done #1, so the duplicate changes nothing.",
    claims: { "the bank charges once": numbered.charged === 10 },
    focus: ["bank"],
  });
  numbered.deliver({ label: "ack" });
  yield step(numbered, {
    title: "Idempotence",
    text: "The bank acknowledges the duplicate too, so the shop stops. Twice has the same effect as once: the request is idempotent. You build this in lab 2. (Lab 1 is optional, for later.)",
  });
}

function camps(acknowledgements: number): Script {
  const receivers = Array.from({ length: acknowledgements + 1 }, (_, number) => (number % 2 === 0 ? "East" : "West"));
  return new Script({
    ids,
    program: handshake(acknowledgements),
    labelOf: ({ number }) => (number === 0 ? "the plan" : { label: `ack ${number}`, tone: 5, isReply: true }),
    panelOf(id, world) {
      const count = arrivalsAt(id, world, ({ type }) => type === "handshake").length;
      const of = receivers.filter((receiver) => receiver === id).length;
      const lines = [of === 0 ? { text: "" } : { text: `${count} received`, tally: { count, of } }];
      return attacks(id, world) ? { value: "will attack", look: "strong", tone: 1, lines } : { value: "waits", lines };
    },
    rowOf: (id, world) => ({ band: attacks(id, world) ? { label: "will attack", tone: 1 } : null }),
  });
}

function sendPlan(script: Script): void {
  script.request("a person", "West", { type: "propose" });
}

/** A handshake whose last message is lost. Only that loss is played. */
function losingLast(acknowledgements: number): Script {
  const script = camps(acknowledgements);
  sendPlan(script);
  for (let number = 0; number < acknowledgements; number += 1) script.deliver();
  script.takeClip();
  script.lose({});
  return script;
}

function whoAttacks(script: Script, situation: string) {
  const choices = ["Both", ...ids, "Neither"].map((choice) => [choice, choice === attackersIn(script)] as const);
  return { question: `${situation} Who attacks in the end?`, choices };
}

function attackersIn({ world }: Script): string {
  const [first = "Neither", second] = ids.filter((id) => attacks(id, world));
  return second === undefined ? first : "Both";
}

function attacks(id: string, world: NodeWorld): boolean {
  return world.peek(id, { type: "read" })?.["attacks"] === true;
}
