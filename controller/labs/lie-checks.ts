/** Checks against a node that lies: every lie is tried, the smallest first. */

import { bestEffort } from "../../device/algorithms/broadcast/index.ts";
import type { Json } from "../../device/json.ts";
import type { Program } from "../../device/node/index.ts";
import { findLie, type HonestViews, type Lie, type LyingCase, viewsAfter } from "../../sim/lies.ts";
import { count } from "../words.ts";
import type { Check, Failure } from "./check.ts";
import { Delivery } from "./delivery.ts";
import { functionOf, type Learner } from "./learner.ts";
import { learnersProgram } from "./learners-program.ts";
import type { Note, Teller } from "./types.ts";

/** One entry per message that the liar may send to a node, listing its two possible contents. */
function notesOf(kinds: readonly Note["kind"][]): readonly (readonly Json[])[] {
  return kinds.map((kind) => ["A", "B"].map((message) => ({ kind, message })));
}

const ids = ["n1", "n2", "n3", "n4"];
/** The sender is honest, and another node lies. */
const honestSender: LyingCase = {
  ids,
  liar: "n4",
  messages: notesOf(["echo", "ready"]),
  request: { node: "n1", body: { type: "broadcast", message: "A" } },
};

/** Checks that honest nodes never deliver different messages and, with `all`, that either all deliver or none. */
export function lieCheck(all: boolean): Check {
  // The first promise needs no third kind of note, and is tested twenty times faster without it.
  const kinds: readonly Note["kind"][] = all ? ["message", "echo", "ready"] : ["message", "echo"];
  const lyingSender: LyingCase = { ids, liar: "n1", messages: notesOf(kinds) };
  const judge = (views: HonestViews) => {
    const different = new Set(Array.from(views.values(), deliveredIn).filter((messages) => all || messages !== ""));
    if (different.size < 2) return null;
    return different.has("")
      ? "Some honest nodes deliver, and others do not."
      : "Honest nodes deliver different messages.";
  };
  const cases = [
    { lying: honestSender, judge: judgeHonestSender },
    { lying: lyingSender, judge },
  ];
  return {
    search(learner) {
      let lies = 0;
      for (const { lying, judge: judgeViews } of cases) {
        let views: HonestViews = new Map();
        const search = findLie(programOf(learner), lying, (found) => {
          views = found;
          return judgeViews(found);
        });
        lies += search.lies;
        if (search.failure === null) continue;
        const { lie, problem } = search.failure;
        const found = "the smallest lie that does this";
        return { summary: found, failure: failureOf(lying, lie, views, problem, found) };
      }
      return { summary: `holds against all ${count(lies, "lie")}`, failure: null };
    },
    // The search starts with the smallest lies, so it finds the same lie as quickly as a replay would.
    repeat: () => null,
    runAgain(learner, again) {
      const { lying, lie } = again as Again;
      return viewsAfter(programOf(learner), lying, new Map(lie));
    },
  };
}

/** The data needed to replay a lie. */
type Again = { readonly lying: LyingCase; readonly lie: readonly (readonly [node: string, notes: readonly Json[]])[] };

function programOf(learner: Learner): Program {
  return learnersProgram(learner, (node) => {
    const { deliver, read } = new Delivery(learner, false);
    const all = bestEffort<Note>(node, (note, sender) => teller.receive(note, sender));
    const teller = functionOf<Teller>(learner, "default")(node, (note) => all.broadcast(note), deliver);
    return {
      ...all.handlers,
      read,
      broadcast: ({ message }) => {
        teller.broadcast(message);
        return {};
      },
    };
  });
}

function judgeHonestSender(views: HonestViews): string | null {
  const isWrong = Array.from(views.values(), deliveredIn).some((messages) => messages !== '"A"');
  return isWrong ? 'n1 is honest and sends "A" to all nodes, but not every honest node delivers it once.' : null;
}

function deliveredIn({ messages = [] }: { readonly [field: string]: Json[] }): string {
  return messages.map((message) => JSON.stringify(message)).join(", ");
}

function failureOf(lying: LyingCase, lie: Lie, views: HonestViews, problem: string, found: string): Failure {
  const { liar, request } = lying;
  const sent = [...lie].flatMap(([node, notes]) =>
    notes.map((note) => `${liar} sends ${node} ${textOf(note as Note)}.`),
  );
  const story = [
    `${liar} lies.`,
    ...(request === undefined ? [] : [`${request.node} sends "A" to all nodes.`]),
    ...(sent.length === 0 ? [`${liar} sends nothing.`] : sent),
  ];
  const rows = [...views].map(([node, view]) => `${node}  delivers ${deliveredIn(view) || "nothing"}`);
  return {
    problem,
    found,
    picture: rows,
    story: story.map((text) => ({ text, place: null })),
    again: { lying, lie: [...lie] },
  };
}

function textOf({ kind, message }: Note): string {
  return `${{ message: "the message", echo: "the echo", ready: '"ready" for' }[kind]} "${message}"`;
}
