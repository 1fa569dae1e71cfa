/** Checks against a node that lies: every lie is tried, the smallest first. */

import { bestEffort } from "../../../../device/algorithms/broadcast/index.ts";
import type { Json } from "../../../../device/json.ts";
import type { Program } from "../../../../device/node/index.ts";
import {
  findLie,
  type HonestViews,
  hostsWithLiar,
  type Lie,
  type LyingCase,
  viewsAfter,
} from "../../../../sim/nodes/lies.ts";
import type { Call } from "../../../../sim/nodes/surprises.ts";
import { count } from "../../../base/words.ts";
import { type Pictured, pictured } from "../../../experiment/report/figure.ts";
import { type Check, type Failure, outcomeOf, type Problem, plainStory, stated } from "../../check.ts";
import { beat } from "../../judge/pulse.ts";
import type { Offer, Rules } from "../../play/rules.ts";
import { findingOf } from "../../scenes/cases.ts";
import { createDelivery } from "../../scenes/delivery.ts";
import { type LongCase, sizesUpTo, withLongCases, withUnusualTexts } from "../../scenes/long-case.ts";
import { panelOfView, worldRecordingOf } from "../../scenes/tracing.ts";
import { functionOf, type Learner, withFunctions } from "../../script/learner.ts";
import { confirming, learnersProgram } from "../../script/learners-program.ts";
import { withRandomRuns } from "../../search/random-runs.ts";
import type { RandomSetup, Scenario } from "../../search/scenario.ts";
import type { Play } from "../../trace/play.ts";
import type { Looks } from "../../trace/world-recording.ts";
import type { Note, Teller } from "../../types.ts";
import { broadcastNarrator } from "../14-tell-everybody/broadcast-narrator.ts";

/** One entry per message that the liar may send to a node, listing its two possible contents. */
function notesOf(kinds: readonly Note["kind"][]): readonly (readonly Json[])[] {
  return kinds.map((kind) => ["A", "B"].map((message) => ({ kind, message })));
}

const ids = ["n1", "n2", "n3", "n4"];
/** Both checks demand this besides their own promise. */
const honestPromise = "if n1 is honest, all honest nodes deliver its message, once, and nothing else";
const allKinds: readonly Note["kind"][] = ["message", "echo", "ready"];

/** The sender is honest, and another node lies. */
function honestSender(message: string, messages: LyingCase["messages"]): LyingCase {
  return { ids, liar: "n4", messages, request: { node: "n1", body: { type: "broadcast", message } } };
}

/** What the liar sends all nodes while n1 sends "B": it claims to be the sender, or repeats a note. */
const boldLies = [["message"], ["echo", "echo", "echo"], ["ready", "ready", "ready"]].map((kinds): Lie => {
  const notes = kinds.map((kind) => ({ kind, message: "A" }));
  return new Map(["n1", "n2", "n3"].map((id) => [id, notes]));
});

/** Checks that honest nodes never deliver different messages and, with `all`, that either all deliver or none. */
export function lieCheck(all: boolean): Check {
  // The first promise needs no third kind of note, and is tested twenty times faster without it.
  const kinds: readonly Note["kind"][] = all ? allKinds : ["message", "echo"];
  const lyingSender: LyingCase = { ids, liar: "n1", messages: notesOf(kinds) };
  function failureOfLie(learner: Learner, lying: LyingCase, lie: Lie, found: string): Failure | null {
    const given = { lying, lie: [...lie] };
    const recording = worldRecordingOf(learner, { ids, given, ...looksOf(lying) });
    const views = viewsAfter(programOf(learner), lying, lie, recording);
    const problem = judgeViews(lying, views, all);
    return problem === null ? null : { ...failureOf(lying, lie, views, problem, found), recording };
  }
  const small: Check = {
    search(learner) {
      let lies = boldLies.length;
      // The second promise adds nothing for an honest sender.
      for (const lying of all ? [lyingSender] : [honestSender("A", notesOf(["echo", "ready"])), lyingSender]) {
        const search = findLie(programOf(learner), lying, (views) => judgeViews(lying, views, all));
        lies += search.lies;
        if (search.failure === null) continue;
        const found = "the smallest lie that does this";
        const { lie, problem } = search.failure;
        // If the code uses `crypto`, it may not fail again.
        return outcomeOf(failureOfLie(learner, lying, lie, found) ?? failureOf(lying, lie, new Map(), problem, found));
      }
      let failure: Failure | null = null;
      for (const lie of boldLies)
        failure ??= failureOfLie(learner, honestSender("B", []), lie, "the same lie to all nodes");
      return outcomeOf(failure, `holds against all ${count(lies, "lie")}`);
    },
    repeat(learner, again) {
      const { lying, lie } = again as Again;
      return failureOfLie(learner, lying, new Map(lie), "the same lie as before");
    },
    playing: {
      usual: { ids, given: { lying: honestSender("B", []), lie: [...(boldLies[1] ?? [])] } },
      rulesOf: (learner, play) => rulesOf(learner, play, all),
    },
  };
  function tryTexts(learner: Learner, one: string, other: string): Failure | null {
    const lies = [...liesWith(one, other), ...liesWith(other, one)];
    const found = "a lie with notes that contradict each other";
    const failures = lies.map(({ lying, lie }) => failureOfLie(learner, lying, new Map(lie), found));
    return failures.find((failure) => failure !== null) ?? null;
  }
  const plainTexts: LongCase = { sizes: [1], run: (learner) => tryTexts(learner, "A", "B") };
  const long = [...(all ? [] : [flood]), plainTexts, withUnusualTexts(tryTexts)];
  return withRandomRuns(withLongCases(small, long), scenarioOf(all));
}

/** The liar sends any note to any node at any step. Its notes arrive at once, since it could as well send them later. */
function scenarioOf(all: boolean): Scenario {
  const setupOf = (lying: LyingCase): RandomSetup => ({
    ids,
    stepsMax: 100,
    requestsMax: 20,
    given: { lying, lie: [] },
  });
  const lyingSender = setupOf({ ids, liar: "n1", messages: [] });
  const others = ["n2", "n3", "n4"].map((liar) => setupOf({ ...honestSender("A", []), liar }));
  return {
    runs: { early: 0, late: all ? 3_000 : 500 },
    setups: [lyingSender, ...others.flatMap((each) => [each, lyingSender, lyingSender])],
    faults: [],
    isPrompt: ({ src, body }, { given }) => src === (given as Again).lying.liar || body.type === "received",
    rulesOf(learner, setup) {
      const { lying } = setup.given as Again;
      const byHand = rulesOf(learner, setup, all);
      const lies = offersOf(lying.liar);
      return {
        ...byHand,
        requestsAt: (node, run) => (node === lying.liar ? lies : byHand.requestsAt(node, run)),
        // The rules for playing look at all nodes after each turn, which is slow.
        judge: undefined,
        judgeEnd({ views, calls }) {
          const honest = new Map([...views].filter(([id]) => id !== lying.liar));
          if (lying.request === undefined || calls.some(isBroadcast)) return judgeViews(lying, honest, all);
          const early = [...honest].find(([, view]) => deliveredIn(view) !== "");
          if (early === undefined) return null;
          const problem = `${early[0]} delivers a message, although n1 is honest and has sent none.`;
          return { promise: honestPromise, problem };
        },
        narrator: broadcastNarrator,
      };
    },
  };
}

function offersOf(liar: string): readonly Offer[] {
  const notes = notesOf(allKinds).flat() as Note[];
  return ids
    .filter((id) => id !== liar)
    .flatMap((to) =>
      notes.map((message) => ({
        label: "lie",
        text: `${liar} lies, and sends ${to} ${textOf(message)}.`,
        body: { type: "lie", to, message },
      })),
    );
}

function isBroadcast({ body }: Call): boolean {
  return body.type === "broadcast";
}

function judgeViews({ request }: LyingCase, views: HonestViews, all: boolean): Problem | null {
  if (request !== undefined) return judgeHonestSender(JSON.stringify(request.body["message"]), views);
  const repeating = [...views].find(([, { messages = [] }]) => messages.length > 1);
  if (repeating)
    return { promise: "no honest node delivers twice", problem: `${repeating[0]} delivers more than once.` };
  const different = new Set(Array.from(views.values(), deliveredIn).filter((messages) => all || messages !== ""));
  if (different.size < 2) return null;
  return different.has("")
    ? "Some honest nodes deliver, and others do not."
    : "Honest nodes deliver different messages.";
}

function looksOf({ liar }: LyingCase): Looks {
  return {
    panelOf: (world, id) => (id === liar ? { badge: "liar" } : panelOfView({ type: "read" })(world, id)),
    // A link numbers each note, and its receiver acknowledges that number.
    inOwnWords({ type, message }) {
      if (type === "received") return { type: "note arrived" };
      return typeof message?.kind === "string" ? { type: "note", ...message } : { type, message };
    },
  };
}

/** The liar is the one fault that four nodes can bear, so none crashes. */
function rulesOf(learner: Learner, { given }: Pick<Play, "given">, all: boolean): Rules {
  const { lying, lie } = given as Again;
  const { liar, request } = lying;
  return {
    ...looksOf(lying),
    start: hostsWithLiar(programOf(learner), liar, new Map(lie)),
    view: { type: "read" },
    allows: () => false,
    requestsAt: (node, { calls }) =>
      node === request?.node && !calls.some(isBroadcast) ? [{ label: "broadcast", body: request.body }] : [],
    judge({ summary, calls, isSettled }) {
      // The links repeat what is lost, so in a settled run every note has arrived. Before that, the others may still deliver.
      const isOver = isSettled && (request === undefined || calls.some(isBroadcast));
      const views = [...summary.views].filter(([id, view]) => id !== liar && (isOver || deliveredIn(view) !== ""));
      const found = judgeViews(lying, new Map(views), isOver && all);
      return found === null ? null : stated(found).problem;
    },
  };
}

/** Lies that the search leaves out: those of n2 and n3, and two messages of n1 for the same node. */
function liesWith(one: string, other: string): readonly Again[] {
  const notes = (message: string, kinds = allKinds) => kinds.map((kind) => ({ kind, message }));
  const lieOf = (lying: LyingCase, ...sent: readonly Note[][]): Again => {
    return { lying, lie: ids.filter((id) => id !== lying.liar).map((id, place) => [id, sent[place] ?? []]) };
  };
  const sender = { ids, liar: "n1", messages: [] };
  const both = [...notes(one, ["message"]), ...notes(other, ["message"])];
  return [
    ...["n2", "n3"].map((liar) => lieOf({ ...honestSender(one, []), liar }, notes(other), notes(other), notes(one))),
    lieOf(sender, notes(one), notes(other), notes(other)),
    lieOf(sender, notes(one, ["message", "ready"]), notes(one, ["message"]), notes(other, ["message"])),
    lieOf(sender, [...both, ...notes(one, ["echo", "ready"])], [...both, ...notes(other, ["echo"])], both),
  ];
}

/** Honest nodes need far fewer notes. Without a limit, nodes that answer a flood with more notes would never end. */
const floodsMax = 50;

/** Between any two honest notes, the liar sends more than a node with a bounded memory keeps. */
const flood: LongCase = {
  // Simple right answers search a list of all notes for each new one.
  sizes: sizesUpTo(300),
  run(learner, size) {
    let floods = 0;
    const floodOf = () => {
      floods += 1;
      if (floods > floodsMax) return [];
      const messages = ["A", ...Array.from({ length: size }, (_, place) => `lie ${floods}.${place}`)];
      return messages.flatMap((message) => (["echo", "ready"] as const).map((kind): Note => ({ kind, message })));
    };
    const silence = new Map(["n1", "n2", "n3"].map((id) => [id, []]));
    const lying = honestSender("B", []);
    // The floods are no moves, so the run cannot be taken over.
    const recording = worldRecordingOf(learner, { ids, movesMax: 0, ...looksOf(lying) });
    const views = viewsAfter(programOf(learner, floodOf), lying, silence, recording);
    const finding = findingOf(judgeHonestSender('"B"', views), [
      "n4 lies.",
      'n1 sends "B" to all nodes.',
      `Before each note of another node, a node gets an echo and a "ready" from n4: for "A", and for ${count(size, "new message")}.`,
    ]);
    return finding && { ...finding, ...tableOf(views), recording };
  },
};

/** The data needed to replay a lie. */
type Again = { readonly lying: LyingCase; readonly lie: readonly (readonly [node: string, notes: readonly Json[]])[] };

/** @param floodOf returns the notes of n4 that a node receives before each note of another node */
function programOf(learner: Learner, floodOf = (): readonly Note[] => []): Program {
  return learnersProgram(learner, (node) => {
    const { deliver, read } = createDelivery(learner, false);
    const all = bestEffort<Note>(node, (note, sender) => {
      for (const lie of sender === node.id ? [] : floodOf()) {
        beat();
        teller.receive(lie, "n4");
      }
      teller.receive(note, sender);
    });
    const teller = functionOf<Teller>(learner, "default")(node, (note) => all.broadcast(note), deliver);
    withFunctions(teller, ["broadcast", "receive"]);
    return { ...all.handlers, read, broadcast: confirming(({ message }) => teller.broadcast(message)) };
  });
}

function judgeHonestSender(sent: string, views: HonestViews): Problem | null {
  const isWrong = Array.from(views.values(), deliveredIn).some((messages) => messages !== sent);
  const problem = `n1 is honest and sends ${sent} to all nodes, but not every honest node delivers it once.`;
  return isWrong ? { promise: honestPromise, problem } : null;
}

function deliveredIn({ messages = [] }: { readonly [field: string]: Json[] }): string {
  return messages.map((message) => JSON.stringify(message)).join(", ");
}

function failureOf(lying: LyingCase, lie: Lie, views: HonestViews, problem: Problem, found: string): Failure {
  const { liar, request } = lying;
  const sent = [...lie].flatMap(([node, notes]) =>
    notes.map((note) => `${liar} sends ${node} ${textOf(note as Note)}.`),
  );
  const story = [
    `${liar} lies.`,
    ...(request === undefined ? [] : [`${request.node} sends "${request.body["message"]}" to all nodes.`]),
    ...(sent.length === 0 ? [`${liar} sends nothing.`] : sent),
  ];
  return { ...stated(problem), found, ...tableOf(views), story: plainStory(story), again: { lying, lie: [...lie] } };
}

function tableOf(views: HonestViews): Pictured {
  const rows = [...views].map(([node, view]) => [node, `delivers ${deliveredIn(view) || "nothing"}`]);
  return pictured({ kind: "table", headings: null, rows });
}

function textOf({ kind, message }: Note): string {
  return `${{ message: "the message", echo: "the echo", ready: '"ready" for' }[kind]} "${message}"`;
}
