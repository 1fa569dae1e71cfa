/** A sender that lies, and the echoes that make its lie harmless. */

import { bestEffort } from "../../../../device/algorithms/broadcast/best-effort.ts";
import { consistent } from "../../../../device/algorithms/byzantine/consistent.ts";
import type { Body } from "../../../../device/node/index.ts";
import type { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import type { Machine, Tally } from "../../cluster-view/model.ts";
import { arrivalsAt, messagesOf, tallyOf } from "./arrivals.ts";
import { Chat, contentOf, deliveredAt, deliveryNotes, variantOf } from "./chat.ts";
import { type NodeStep, step } from "./node-story.ts";
import type { RowState } from "./past.ts";

const honest = ["n2", "n3", "n4"];
const ids = ["n1", ...honest];
const texts = ["Tea", "Soup"];

export function* liar(): Iterable<NodeStep> {
  const chat = new Chat(bestEffort, { ids, panelOf, rowOf });
  chat.write("n1", "Tea");
  chat.forge({ to: "n4" }, (body) => ({ ...body, message: "Soup" }));
  chat.deliver();
  yield step(chat, {
    title: "A lie",
    text: "A bug or an attacker can make a node lie: a Byzantine fault. n1 sends “Tea” to n2 and n3, but “Soup” to n4. Each delivers what it got.",
    claims: { "they disagree": `${honest.map((node) => chat.shownAt(node))}` === "Tea,Tea,Soup" },
    focus: ["n1"],
  });
  yield* echoing();
}

function* echoing(): Iterable<NodeStep> {
  const chat = new Chat(consistent, { ids, panelOf: countingPanelOf, rowOf });
  const allCount = (text: string, count: number): boolean =>
    honest.every((id) => echoesAt(id, chat.world, text).count === count);
  const allShow = (text: string): boolean => honest.every((id) => chat.shownAt(id) === text);
  chat.write("n1", "Tea");
  chat.forge({ to: "n4", label: "Tea" }, (body) => ({ ...body, message: { ...body["message"], message: "Soup" } }));
  chat.deliver({ label: texts });
  yield step(chat, {
    title: "Compare first",
    text: "Once more, with a new rule. Each node repeats to all what it got: its echo. It delivers a message only when it has three echoes of it. Its own echo counts.",
    claims: { "none delivers": allShow("") },
  });
  chat.deliver({ from: "n2", to: honest });
  yield step(chat, {
    title: "The first echo",
    text: "n2 echoes “Tea”. n4 got “Soup”, so it can already see that some node lies. We leave out the echoes to n1.",
    focus: ["n4"],
  });
  chat.deliver({ from: "n3", to: honest });
  yield step(chat, {
    title: "The second echo",
    text: "n3 echoes “Tea” too. Each honest node now counts two echoes of it: one too few.",
    claims: { "all count two": allCount("Tea", 2) },
  });
  chat.deliver({ from: "n4", to: honest });
  yield step(chat, {
    title: "Who lies?",
    text: "n4 echoes “Soup”. You can see who the liar is, but n2 cannot: n4 could have made “Soup” up.",
    claims: { "all count one": allCount("Soup", 1), "none delivers": allShow("") },
    focus: ["n2"],
  });
  chat.deliver({ from: "n1" });
  const shown = chat.shownAt("n4");
  yield step(chat, {
    title: "The fourth echo",
    predict: {
      question: "Last comes the echo of n1, to all: “Tea”. n4 got “Soup” at first. What does it deliver?",
      choices: [
        ["Tea", shown === "Tea"],
        ["Soup", shown === "Soup"],
        ["Nothing", shown === ""],
      ],
    },
    text: "“Tea” has three echoes, so all honest nodes deliver it, even n4. Only the echoes count.",
    claims: { "all count three": allCount("Tea", 3), "all deliver": allShow("Tea") },
    focus: ["n4"],
  });
  yield step(chat, {
    title: "Why three",
    text: "Could “Soup” get three echoes too? Two groups of three share at least two nodes. Only one can be the liar, and the other echoes just one message. So it cannot.",
  });
  yield step(chat, {
    title: "What is left",
    text: "This is consistent broadcast. But had n1 sent its echo only to n2, then n3 and n4 would wait forever. In lab 18 you make all honest nodes deliver if one does.",
  });
}

function panelOf(id: string, world: NodeWorld): Partial<Machine> {
  if (!honest.includes(id)) return { badge: "liar", role: { text: "sender" }, value: "" };
  const [value = ""] = deliveredAt(id, world);
  return { role: { text: value ? "delivered" : "waits" }, value, variant: variantOf(value) };
}

function countingPanelOf(id: string, world: NodeWorld): Partial<Machine> {
  const lines = texts.map((text) => ({
    text: `echo ${text}`,
    variant: variantOf(text),
    tally: echoesAt(id, world, text),
  }));
  return { ...panelOf(id, world), lines: honest.includes(id) ? lines : [] };
}

function rowOf(id: string, world: NodeWorld): RowState {
  return honest.includes(id) ? { notes: deliveryNotes(id, world) } : { band: { label: "liar", tone: 3 } };
}

/** A node counts its own echo when it sends it. */
function echoesAt(id: string, world: NodeWorld, text: string): Tally {
  const isEcho = (body: Body): boolean => contentOf(body)["kind"] === "echo" && contentOf(body)["message"] === text;
  const own = messagesOf(world, isEcho).filter(({ by }) => by === id);
  return tallyOf([...own, ...arrivalsAt(id, world, isEcho)], { of: ids.length, needed: 3 });
}
