/** An answer before its question: why it happens, and what can order the two. */

import { causal } from "../../../../device/algorithms/broadcast/causal.ts";
import { reliable } from "../../../../device/algorithms/broadcast/reliable.ts";
import { asNode } from "../../../../device/algorithms/clock/clock.ts";
import { lamportClock } from "../../../../device/algorithms/clock/lamport.ts";
import { vectorClock } from "../../../../device/algorithms/clock/vector.ts";
import type { Json } from "../../../../device/json.ts";
import type { Program } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { Chat, variantOf } from "./chat.ts";
import { type NodeStep, step } from "./node-story.ts";
import { Script } from "./script.ts";

export function* order(): Iterable<NodeStep> {
  yield* overtaking();
  yield* oneCount();
  yield* countForEach();
  yield* waiting();
}

function* overtaking(): Iterable<NodeStep> {
  const chat = new Chat(reliable);
  chat.write("n1", "Lunch?");
  chat.deliver({ to: "n2" });
  yield step(chat, {
    title: "A question",
    text: "A user at n1 asks “Lunch?”, and n2 delivers it.",
  });
  chat.hold({ to: "n3" });
  yield step(chat, {
    title: "Slow copies",
    text: "Two copies are on their way to n3: one from n1, and one that n2 passes on. Both are slow.",
  });
  chat.write("n2", "Yes!");
  chat.deliver({ label: "Yes!" });
  yield step(chat, {
    title: "Overtaken",
    text: "A user at n2 answers “Yes!”. The answer overtakes the question.",
    claims: { "n3 has only the answer": chat.shownAt("n3") === "Yes!" },
    focus: ["n3"],
  });
  chat.deliver({ to: "n3", label: "Lunch?" });
  yield step(chat, {
    title: "The wrong order",
    text: "The question arrives, and n3 shows it after its answer. Yet nothing was lost, and no node failed.",
    claims: { "n3 has the answer first": chat.shownAt("n3") === "Yes! Lunch?" },
    focus: ["n3"],
  });
  yield step(chat, {
    title: "Happens-before",
    text: "In the timeline, a path leads from “Lunch?” at n1 to “Yes!” at n2, forward along arrows and rows. This relation between events is called happens-before. How can n3 detect it?",
  });
}

function* oneCount(): Iterable<NodeStep> {
  const run = asking(asNode(lamportClock), "0");
  yield step(run, {
    title: "Count the events",
    text: "Once more, with Lamport clocks, which count events instead of seconds. Asking is event 1 at n1, and the message carries that number.",
    claims: { "n1 counts 1": hasStamp(run, "n1", "1") },
    focus: ["n1"],
  });
  run.deliver();
  yield step(run, {
    title: "Catch up",
    text: "The receiver takes the larger of its own count and the message's, and adds one. That makes 2.",
    claims: { "n2 counts 2": hasStamp(run, "n2", "2") },
    focus: ["n2"],
  });
  run.request("a person", "n2", { type: "event" });
  yield step(run, {
    title: "The answer",
    text: "Answering gets 3. If one event happens before another, it always has the smaller number.",
    claims: { "n2 counts 3": hasStamp(run, "n2", "3") },
    focus: ["n2"],
  });
  run.request("a person", "n3", { type: "event" });
  yield step(run, {
    title: "What a count hides",
    text: "A user logs in at n3, and that gets 1. No path connects the login and the answer: they are concurrent. The numbers 1 and 3 do not show that.",
    claims: { "n3 counts 1": hasStamp(run, "n3", "1") },
    focus: ["n3"],
  });
}

function* countForEach(): Iterable<NodeStep> {
  const run = asking(asNode(vectorClock), "[0,0,0]");
  yield step(run, {
    title: "A count for each node",
    text: "Once more, with vector clocks, which keep a count for each node. Asking gets [1,0,0]: one event of n1, and none of n2 or n3.",
    claims: { "n1 counts its event": hasStamp(run, "n1", "[1,0,0]") },
    focus: ["n1"],
  });
  run.deliver();
  yield step(run, {
    title: "Merge the counts",
    text: "The receiver takes the larger count in each place, and adds one in its own place: [1,1,0].",
    claims: { "n2 merges": hasStamp(run, "n2", "[1,1,0]") },
    focus: ["n2"],
  });
  run.request("a person", "n2", { type: "event" });
  yield step(run, {
    title: "Compare the counts",
    text: "Answering gets [1,2,0]. No count in [1,0,0] is larger, which proves that asking happened before answering.",
    claims: { "n2 counts on": hasStamp(run, "n2", "[1,2,0]") },
    focus: ["n1", "n2"],
  });
  run.request("a person", "n3", { type: "event" });
  yield step(run, {
    title: "Concurrent",
    text: "The login gets [0,0,1]. That is larger than [1,2,0] in one place, and smaller in the others. So the vectors show that the two events are concurrent.",
    claims: { "n3 counts its event": hasStamp(run, "n3", "[0,0,1]") },
    focus: ["n2", "n3"],
  });
}

function* waiting(): Iterable<NodeStep> {
  const chat = new Chat(causal);
  chat.write("n1", "Lunch?");
  chat.deliver({ to: "n2" });
  chat.hold({ to: "n3" });
  chat.write("n2", "Yes!");
  chat.takeClip();
  chat.hold({ label: "Yes!" });
  yield step(chat, {
    title: "The chat again",
    text: "The chat once more. Now a vector counts the messages that the sender had delivered from each node. “Yes!” carries [1,0,0]: one message from n1.",
    claims: { "it carries the counts": chat.count({ label: "Yes! [1,0,0]" }) === 2 },
    focus: ["n2"],
  });
  chat.deliver({ label: "Yes!" });
  yield step(chat, {
    title: "Overtaken again",
    predict: {
      question: "Again, “Yes!” overtakes “Lunch?”. What does n3 show when it arrives?",
      choices: [
        ["Yes!", chat.shownAt("n3") === "Yes!"],
        ["Nothing yet", chat.shownAt("n3") === ""],
      ],
    },
    text: "n3 holds “Yes!” back. The vector shows that a message from n1 must come first.",
    focus: ["n3"],
  });
  chat.deliver({ to: "n3", label: "Lunch?" });
  yield step(chat, {
    title: "Causal order",
    text: "The question arrives, and n3 delivers both. Delivery that respects happens-before is called causal order. In lab 15 you build both clocks, and this broadcast.",
    claims: { "n3 has the question first": chat.shownAt("n3") === "Lunch? Yes!" },
    focus: ["n3"],
  });
}

/** A run of a clock in which the question of n1 is on its way to n2. */
function asking(program: Program, initialStamp: string): Script {
  const script = new Script({
    ids: ["n1", "n2", "n3"],
    program,
    panelOf: (id, world) => ({ role: { text: "clock" }, value: stampsAt(id, world).at(-1) ?? initialStamp }),
    rowOf: (id, world) => ({ notes: stampsAt(id, world).map((stamp, at) => `${eventsAt[id]?.[at]}: ${stamp}`) }),
    labelOf: ({ stamp }) => ({ label: `Lunch? ${stampText(stamp ?? "")}`, variant: variantOf("Lunch?") }),
  });
  script.request("a person", "n1", { type: "event", to: ["n2"] });
  script.hold({});
  return script;
}

function hasStamp({ world }: Script, id: string, stamp: string): boolean {
  return stampsAt(id, world).at(-1) === stamp;
}

const eventsAt: Readonly<Record<string, readonly string[]>> = {
  n1: ["asks"],
  n2: ["receives", "answers"],
  n3: ["logs in"],
};

function stampsAt(id: string, world: NodeWorld): readonly string[] {
  return world.peek(id, { type: "read" })?.["stamps"].map(stampText) ?? [];
}

function stampText(stamp: Json): string {
  return typeof stamp === "object" ? `[${Object.values(stamp ?? {})}]` : `${stamp}`;
}
